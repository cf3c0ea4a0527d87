package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.DrainSettings.OnBlocked;
import io.davit.controller.model.spec.FieldReader.Found;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads how carefully hosts take their turns. */
final class UpgradeReader {

    private static final Pattern CLOCK = Pattern.compile("([01][0-9]|2[0-3]):[0-5][0-9]");
    private static final Pattern OBJECT_NAME =
            Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");
    private static final Duration USUAL_TIMEOUT = Duration.ofMinutes(5);

    /** Beyond the soak, which begins anew in each window: for a snapshot and for checks. */
    private static final Duration SHORTEST_WINDOW = Duration.ofMinutes(15);

    private final ProblemList problems;

    UpgradeReader(ProblemList problems) {
        this.problems = problems;
    }

    /**
     * @param hosts of the same file
     */
    UpgradeSettings read(FieldReader section, List<HostSpec> hosts) {
        var soak =
                section.text("soak")
                        .flatMap(it -> DurationText.read(it, "0", "1h", "upgrade-soak", problems))
                        .orElse(Duration.ZERO);
        var settings =
                new UpgradeSettings(
                        section.number("batch")
                                .filter(this::isBatch)
                                .map(it -> it.value().intValue()),
                        section.text("canary").flatMap(it -> canary(it, hosts)),
                        soak,
                        section.text("pauseAfter").flatMap(this::stage),
                        drainOf(section),
                        section.section("window").flatMap(it -> window(it, soak)),
                        checks(section),
                        section.text("holdWorkersAt")
                                .flatMap(it -> VersionReader.k3s(it, problems)));
        section.end();
        return settings;
    }

    private boolean isBatch(Found<Long> found) {
        boolean good = found.value() >= 1 && found.value() <= UpgradeSettings.MOST_TOGETHER;
        if (!good) {
            problems.add(
                    found,
                    "upgrade-batch",
                    "a batch size of %d workers is out of range".formatted(found.value()),
                    "write a number from 1 to " + UpgradeSettings.MOST_TOGETHER);
        }
        return good;
    }

    private Optional<String> canary(Found<String> found, List<HostSpec> hosts) {
        return hosts.stream()
                .filter(HostSpec::isOnlyWorker)
                .map(HostSpec::name)
                .filter(found.value()::equals)
                .findFirst()
                .or(() ->
                        invalid(
                                found,
                                "upgrade-canary",
                                "host whose only role is worker",
                                "name a host whose only role is worker, or remove canary"));
    }

    private Optional<UpgradeStage> stage(Found<String> found) {
        return UpgradeStage.of(found.value())
                .or(() ->
                        invalid(
                                found,
                                "upgrade-pause",
                                "stage of an upgrade",
                                "write etcd, servers or canary"));
    }

    private Optional<DrainSettings> drainOf(FieldReader upgrade) {
        if (upgrade.isBlank("drain")) {
            problems.add(
                    upgrade.place(),
                    upgrade.path("drain"),
                    "empty-key",
                    "the key has no value, so it is unclear whether to drain",
                    "write drain: true or drain: false, or indent its settings below it");
        }
        if (upgrade.node("drain").filter(YamlTree.Scalar.class::isInstance).isPresent()) {
            return upgrade.flag("drain")
                    .filter(Found::value)
                    .map(_ ->
                            new DrainSettings(
                                    USUAL_TIMEOUT, Optional.empty(), OnBlocked.STOP, false));
        }
        return upgrade.section("drain").map(this::drain);
    }

    private DrainSettings drain(FieldReader section) {
        var timeout = timeout(section);
        var drain =
                new DrainSettings(
                        timeout,
                        section.text("grace").flatMap(it -> grace(it, timeout)),
                        section.text("onBlocked")
                                .flatMap(it ->
                                        oneOf(
                                                it,
                                                "valid choice",
                                                List.of(OnBlocked.values()),
                                                OnBlocked::text))
                                .orElse(OnBlocked.STOP),
                        section.flag("rebootsOnly").map(Found::value).orElse(false));
        section.end();
        return drain;
    }

    private Optional<Duration> grace(Found<String> found, Duration timeout) {
        String longest = DurationText.of(timeout.minusSeconds(1));
        return DurationText.read(found, "1s", longest, "upgrade-time", problems);
    }

    private Optional<MaintenanceWindow> window(FieldReader section, Duration soak) {
        var week = List.of(DayOfWeek.values());
        var days =
                section.texts("days").stream()
                        .flatMap(it -> oneOf(it, "day", week, MaintenanceWindow::text).stream())
                        .toList();
        var start = required(section, "start").flatMap(this::clock);
        var end = required(section, "end").flatMap(this::clock);
        var zone = required(section, "timeZone").flatMap(this::zone);
        section.end();
        if (start.isEmpty() || end.isEmpty() || zone.isEmpty()) {
            return Optional.empty();
        }
        var window =
                new MaintenanceWindow(
                        Set.copyOf(days.isEmpty() ? week : days),
                        start.get(),
                        end.get(),
                        zone.get());
        var least = SHORTEST_WINDOW.plus(soak);
        if (window.length().compareTo(least) < 0) {
            problems.add(
                    section.place(),
                    section.path(),
                    "upgrade-window",
                    "a window of %d minutes is too short to upgrade a host"
                            .formatted(window.length().toMinutes()),
                    "make it at least %d minutes long".formatted(least.toMinutes()));
        }
        return Optional.of(window);
    }

    private Optional<LocalTime> clock(Found<String> found) {
        return matching(found, CLOCK)
                .map(LocalTime::parse)
                .or(() -> invalid(found, "upgrade-window", "time of day", "write 00:00 to 23:59"));
    }

    private Optional<ZoneId> zone(Found<String> found) {
        return Optional.of(found.value())
                .filter(ZoneId.getAvailableZoneIds()::contains)
                .map(ZoneId::of)
                .or(() ->
                        invalid(
                                found,
                                "upgrade-window",
                                "time zone",
                                "write UTC, or a name like Europe/Berlin"));
    }

    private List<UpgradeCheck> checks(FieldReader section) {
        var checks = new LinkedHashMap<String, UpgradeCheck>();
        for (var item : section.items("checks")) {
            var check = section.section(item).flatMap(this::check);
            if (check.isPresent() && checks.put(check.get().toString(), check.get()) != null) {
                problems.add(
                        item,
                        "upgrade-check",
                        check.get() + " is checked twice",
                        "remove one of them");
            }
        }
        return List.copyOf(checks.values());
    }

    private Optional<UpgradeCheck> check(FieldReader section) {
        var kind =
                required(section, "kind")
                        .flatMap(it ->
                                oneOf(it, "supported kind", UpgradeCheck.KINDS, text -> text));
        var namespace = required(section, "namespace").flatMap(it -> name(it, Names.LABEL));
        var name = required(section, "name").flatMap(it -> name(it, OBJECT_NAME));
        var timeout = timeout(section);
        section.end();
        return kind.isEmpty() || namespace.isEmpty() || name.isEmpty()
                ? Optional.empty()
                : Optional.of(new UpgradeCheck(kind.get(), namespace.get(), name.get(), timeout));
    }

    private Optional<String> name(Found<String> found, Pattern grammar) {
        return matching(found, grammar)
                .or(() ->
                        invalid(
                                found,
                                "upgrade-check",
                                "valid Kubernetes name",
                                "write it as kubectl get lists it"));
    }

    private Duration timeout(FieldReader section) {
        return section.text("timeout")
                .flatMap(it -> DurationText.read(it, "1m", "1h", "upgrade-time", problems))
                .orElse(USUAL_TIMEOUT);
    }

    private <T> Optional<T> oneOf(
            Found<String> found, String what, List<T> choices, Function<T, String> text) {
        return choices.stream()
                .filter(it -> text.apply(it).equals(found.value()))
                .findFirst()
                .or(() ->
                        invalid(
                                found,
                                "upgrade-choice",
                                what,
                                choices.stream()
                                        .map(text)
                                        .collect(Collectors.joining(", ", "one of ", ""))));
    }

    private static Optional<Found<String>> required(FieldReader section, String key) {
        return section.required(key, section.text(key));
    }

    private static Optional<String> matching(Found<String> found, Pattern form) {
        return Optional.of(found.value()).filter(form.asMatchPredicate());
    }

    /** Reports the value, and returns empty. */
    private <T> Optional<T> invalid(Found<String> found, String code, String what, String remedy) {
        problems.add(
                found,
                code,
                "\"%s\" is not a %s".formatted(Names.printable(found.value()), what),
                remedy);
        return Optional.empty();
    }
}
