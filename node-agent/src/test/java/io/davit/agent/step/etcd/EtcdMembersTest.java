package io.davit.agent.step.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import io.davit.agent.step.engine.EngineHarness;
import io.davit.agent.system.Finished;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.RunAction;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an agent does when another host becomes a member of etcd, or is one no more. */
final class EtcdMembersTest {

    private static final String ETCDCTL = "/usr/local/bin/etcdctl";
    private static final String OWN = "https://198.18.0.11:2380";
    private static final String SECOND = "https://198.18.0.12:2380";
    private static final String THIRD = "https://198.18.0.13:2380";

    @TempDir Path directory;

    private EngineHarness harness;

    /** As etcd would have them; ids count from 1. */
    private final List<Member> members = new ArrayList<>();

    private final List<String> told = new ArrayList<>();
    private int leader = 1;
    private String downgradeTo = "";

    /** So often it refuses to change anything. */
    private int refusals;

    private static final class Member {
        private final int id;
        private String peerUrl;
        private String name;
        private boolean learner;
        private boolean serves = true;
        private String storage = "3.6.0";

        private Member(int id, String peerUrl, String name) {
            this.id = id;
            this.peerUrl = peerUrl;
            this.name = name;
        }

        private String clientUrl() {
            return peerUrl.replace(":2380", ":2379");
        }

        private String json() {
            return "{\"ID\":%d,\"name\":\"%s\",\"peerURLs\":[\"%s\"],\"clientURLs\":[\"%s\"],\"isLearner\":%s}"
                    .formatted(id, name, peerUrl, name.isEmpty() ? "" : clientUrl(), learner);
        }
    }

    @BeforeEach
    void oneMember() throws IOException {
        harness = new EngineHarness(directory);
        harness.host.write("/etc/etcd/etcd.yaml", EngineHarness.etcdConfig("existing", 100));
        harness.host.processes().when(argv -> argv.getFirst().equals(ETCDCTL), this::etcdctl);
        is(OWN, EngineHarness.MEMBER);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private Member is(String peerUrl, String name) {
        var member = new Member(members.size() + 1, peerUrl, name);
        members.add(member);
        return member;
    }

    private static String name(String peerUrl) {
        return peerUrl.substring(18, 19).repeat(32);
    }

    private Finished etcdctl(List<String> argv) {
        String endpoint = argv.get(1).substring("--endpoints=".length());
        var words = argv.stream().filter(it -> !it.startsWith("--")).skip(1).toList();
        var asked =
                members.stream().filter(it -> it.clientUrl().equals(endpoint)).findFirst().get();
        String command = String.join(" ", words);
        if (command.equals("member list")) {
            return ok(
                    "{\"members\":[%s]}"
                            .formatted(
                                    members.stream()
                                            .map(Member::json)
                                            .collect(Collectors.joining(","))));
        }
        if (!asked.serves) {
            return error("context deadline exceeded");
        }
        if (command.equals("endpoint status")) {
            return ok(
                    "[{\"Status\":{\"header\":{\"member_id\":%d},\"leader\":%d,\"isLearner\":%s,\"raftIndex\":50,\"version\":\"3.6.14\",\"storageVersion\":\"%s\",\"downgradeInfo\":{\"targetVersion\":\"%s\"}}}]"
                            .formatted(
                                    asked.id, leader, asked.learner, asked.storage, downgradeTo));
        }
        if (command.startsWith("get")) {
            return ok("{}");
        }
        if (refusals > 0) {
            refusals--;
            return error("etcdserver: unhealthy cluster");
        }
        told.add(command + " at " + endpoint);
        switch (words.get(0) + " " + words.get(1)) {
            case "member add" ->
                    is(argv.getLast().substring("--peer-urls=".length()), "").learner = true;
            case "downgrade enable" -> downgradeTo = words.get(2) + ".0";
            case "downgrade cancel" -> downgradeTo = "";
            case "member promote" -> member(words.get(2)).learner = false;
            case "member update" ->
                    member(words.get(2)).peerUrl =
                            argv.getLast().substring("--peer-urls=".length());
            case "member remove" -> members.remove(member(words.get(2)));
            default -> leader = Integer.parseInt(words.get(1), 16);
        }
        return ok("{}");
    }

    private Member member(String id) {
        return members.stream()
                .filter(it -> it.id == Integer.parseInt(id, 16))
                .findFirst()
                .orElseThrow();
    }

    private static Finished ok(String text) {
        return new Finished(0, text, "");
    }

    private static Finished error(String text) {
        return new Finished(1, "", "Error: " + text);
    }

    private Outcome does(String action, String peerUrl, Map<String, String> more)
            throws InterruptedException {
        var arguments = new HashMap<>(more);
        arguments.putAll(Map.of("member", name(peerUrl), "peer-url", peerUrl));
        return does(action, arguments);
    }

    private Outcome does(String action, Map<String, String> arguments) throws InterruptedException {
        Step step =
                EngineHarness.step("etcd", action)
                        .setDeadline(Duration.newBuilder().setSeconds(1800))
                        .setRunAction(
                                RunAction.newBuilder().setAction(action).putAllArgs(arguments))
                        .build();
        return harness.one(step);
    }

    @Test
    void aNewMemberIsAddedOnceAsALearnerAsSoonAsEtcdLetsIt() throws Exception {
        refusals = 2;
        assertThat(does("member-add", SECOND, Map.of("others", OWN)).hasChanged()).isTrue();
        assertThat(does("member-add", SECOND, Map.of("others", OWN)).hasUnchanged()).isTrue();
        assertThat(told)
                .containsExactly("member add " + name(SECOND) + " at https://198.18.0.11:2379");
        assertThat(members.getLast().learner).isTrue();
        assertThat(harness.progress)
                .anyMatch(it -> it.getDetail().equals("etcdserver: unhealthy cluster"));
    }

    @Test
    void nobodyJoinsBesideAMemberThatNobodyKnows() throws Exception {
        is(THIRD, "somebody");
        var outcome = does("member-add", SECOND, Map.of("others", OWN));
        assertThat(outcome.getBlocked().getWhy())
                .isEqualTo("etcd has a member that Davit does not know: 2, " + THIRD);
        assertThat(outcome.getBlocked().getRemedy()).contains("etcdctl member remove 2");
        assertThat(
                        does(
                                        "member-add",
                                        SECOND,
                                        Map.of("others", OWN + "," + SECOND + "," + THIRD))
                                .getBlocked()
                                .getWhy())
                .contains(SECOND + " is no longer an etcd member");
        assertThat(told).isEmpty();
    }

    @Test
    void aMemberIsFoundByNameAndGetsItsNewPeerUrl() throws Exception {
        var moved = is("https://198.18.0.99:2380", name(SECOND));
        refusals = 1;

        assertThat(does("member-update", SECOND, Map.of()).hasChanged()).isTrue();

        assertThat(moved.peerUrl).isEqualTo(SECOND);
        assertThat(does("member-update", SECOND, Map.of()).hasUnchanged()).isTrue();
    }

    @Test
    void aLearnerGetsItsVoteOnceItHasStartedAndIsInSync() throws Exception {
        var learner = is(SECOND, "");
        learner.learner = true;
        assertThat(does("member-promote", SECOND, Map.of()).getBlocked().getWhy())
                .isEqualTo("the new etcd member did not join within 180 s");
        learner.name = name(SECOND);
        refusals = 1;
        assertThat(does("member-promote", SECOND, Map.of()).hasChanged()).isTrue();
        assertThat(learner.learner).isFalse();
        assertThat(does("member-promote", SECOND, Map.of()).hasUnchanged()).isTrue();
    }

    @Test
    void aLeaderHandsTheLeadOverBeforeItLeaves() throws Exception {
        is(SECOND, name(SECOND));
        is(THIRD, name(THIRD));
        leader = 3;
        assertThat(does("member-remove", THIRD, Map.of()).hasChanged()).isTrue();
        assertThat(told)
                .containsExactly(
                        "move-leader 1 at https://198.18.0.13:2379",
                        "member remove 3 at https://198.18.0.11:2379");
        assertThat(does("member-remove", THIRD, Map.of()).hasUnchanged()).isTrue();
    }

    @Test
    void nobodyLeavesWhomTheOthersNeedForAQuorum() throws Exception {
        is(SECOND, name(SECOND));
        is(THIRD, name(THIRD)).serves = false;
        assertThat(does("member-remove", SECOND, Map.of()).getBlocked().getWhy())
                .endsWith("1 of 2 voting members would be available, but quorum needs 2");
        assertThat(told).isEmpty();
        assertThat(does("member-remove", THIRD, Map.of()).hasChanged())
                .as("who is lost is not needed")
                .isTrue();
    }

    @Test
    void aDowngradeIsEnabledOnceAndWaitsForTheDataOfEveryMember() throws Exception {
        members.getFirst().storage = "3.5.0";
        var slow = is(SECOND, name(SECOND));

        assertThat(does("downgrade-enable", Map.of("to", "3.5")).getFailed())
                .asString()
                .contains("member 2 is still in the format of 3.6");
        slow.storage = "3.5.0";

        assertThat(does("downgrade-enable", Map.of("to", "3.5")).hasChanged()).isTrue();
        assertThat(told).singleElement().asString().startsWith("downgrade enable 3.5");
    }

    @Test
    void dataThatAreAboutToLoseTheOlderFormNeedADowngradeToo() throws Exception {
        members.getFirst().storage = "3.5.0";

        does("downgrade-enable", Map.of("to", "3.5"));

        assertThat(downgradeTo).isEqualTo("3.5.0");
    }

    @Test
    void aDowngradeIsCancelledWhenTheDataHaveTheirFormAgain() throws Exception {
        downgradeTo = "3.5.0";
        members.getFirst().storage = "3.5.0";

        assertThat(does("downgrade-cancel", Map.of()).hasFailed()).isTrue();
        members.getFirst().storage = "3.6.0";

        assertThat(does("downgrade-cancel", Map.of()).hasChanged()).isTrue();
        assertThat(told).singleElement().asString().startsWith("downgrade cancel");
    }
}
