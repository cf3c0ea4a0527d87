package io.davit.cli.view;

import com.google.protobuf.Timestamp;
import io.davit.proto.operator.v1.Finding;
import io.davit.proto.operator.v1.WhyResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;

/** Renders findings by cause: the symptoms with their hosts, one log, the cause and the remedy. */
public final class WhyText {

    private static final int MOST_LOG_LINES = 8;
    private static final int MOST_SYMPTOMS = 5;

    private WhyText() {}

    public static String of(WhyResponse answer) {
        var text = new StringBuilder(answer.getSummary()).append('\n');
        if (answer.getFindingsCount() == 0) {
            text.append("No problems found.\n");
        }
        for (List<Finding> sameCause : groups(answer.getFindingsList(), WhyText::causeKey)) {
            cause(sameCause, answer.getNow(), text);
        }
        return text.toString();
    }

    /** Findings without a known cause belong together only if their symptoms are the same. */
    private static List<String> causeKey(Finding finding) {
        return List.of(
                finding.getCause().isEmpty() ? symptomKey(finding).toString() : finding.getCause(),
                finding.getRemedy());
    }

    private static List<String> symptomKey(Finding finding) {
        return List.of(finding.getRole(), finding.getWhat(), finding.getError());
    }

    private static List<List<Finding>> groups(
            List<Finding> findings, Function<Finding, List<String>> key) {
        var groups = new LinkedHashMap<List<String>, List<Finding>>();
        findings.forEach(
                it -> groups.computeIfAbsent(key.apply(it), _ -> new ArrayList<>()).add(it));
        return List.copyOf(groups.values());
    }

    private static void cause(List<Finding> findings, Timestamp now, StringBuilder text) {
        text.append('\n');
        var symptoms = groups(findings, WhyText::symptomKey);
        symptoms.stream().limit(MOST_SYMPTOMS).forEach(same -> symptom(same, now, text));
        var others = symptoms.stream().skip(MOST_SYMPTOMS).flatMap(List::stream).toList();
        if (!others.isEmpty()) {
            text.append(hosts(others))
                    .append(": the same cause; run `davit why HOST` for details\n");
        }
        findings.stream()
                .filter(it -> it.getLogLinesCount() > 0)
                .findFirst()
                .ifPresent(it -> log(it, findings.size() > 1, text));
        Finding first = findings.getFirst();
        if (!first.getCause().isEmpty()) {
            text.append("  cause: ").append(first.getCause()).append('\n');
        }
        if (!first.getRemedy().isEmpty()) {
            text.append("  → ").append(remedy(findings)).append('\n');
        }
    }

    /** Fills in the host's name if the findings concern only one host. */
    private static String remedy(List<Finding> findings) {
        var hosts = findings.stream().map(Finding::getHost).distinct().toList();
        String remedy = findings.getFirst().getRemedy();
        return hosts.size() == 1 && !hosts.getFirst().isEmpty()
                ? remedy.replaceAll("\\bHOST\\b", Matcher.quoteReplacement(hosts.getFirst()))
                : remedy;
    }

    private static void symptom(List<Finding> same, Timestamp now, StringBuilder text) {
        Finding first = same.getFirst();
        text.append(hosts(same));
        if (!first.getHost().isEmpty() && !first.getRole().isEmpty()) {
            text.append(' ').append(first.getRole());
        }
        if (!first.getWhat().isEmpty()) {
            text.append(": ").append(first.getWhat());
        }
        same.stream()
                .filter(Finding::hasSince)
                .mapToLong(it -> now.getSeconds() - it.getSince().getSeconds())
                .max()
                .ifPresent(age -> text.append(" for ").append(Lengths.of(age)));
        same.stream()
                .filter(Finding::hasDeadline)
                .mapToLong(it -> Math.max(0, it.getDeadline().getSeconds() - now.getSeconds()))
                .min()
                .ifPresent(left -> text.append(", times out in ").append(Lengths.of(left)));
        text.append('\n');
        if (!first.getError().isEmpty()) {
            text.append("  ").append(first.getError()).append('\n');
        }
    }

    private static String hosts(List<Finding> findings) {
        return Words.names(
                findings.stream()
                        .map(it -> it.getHost().isEmpty() ? "cluster" : it.getHost())
                        .distinct()
                        .toList());
    }

    private static void log(Finding finding, boolean withHost, StringBuilder text) {
        if (withHost) {
            text.append("  log of ").append(finding.getHost()).append(":\n");
        }
        List<String> log = LogLines.summaries(finding.getLogLinesList());
        log.subList(Math.max(0, log.size() - MOST_LOG_LINES), log.size())
                .forEach(line -> text.append("  | ").append(line).append('\n'));
    }
}
