package io.davit.controller.server.api;

import io.davit.controller.cluster.agentupgrade.AgentUpgrades;
import io.davit.controller.cluster.agentupgrade.HostUpgrade;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.security.access.Answers;
import io.davit.proto.operator.v1.AgentPackage;
import io.davit.proto.operator.v1.AgentsUpgrade;
import io.davit.proto.operator.v1.UpgradedHost;
import java.util.Locale;

/** Upgrades as operators are told of them. */
public final class UpgradeMessages {

    private UpgradeMessages() {}

    static AgentsUpgrade upgrade(AgentUpgrades.View view) {
        var upgrade = view.upgrade();
        var message =
                AgentsUpgrade.newBuilder()
                        .setId(upgrade.id())
                        .setVersion(view.version())
                        .setState(upgrade.state().name().toLowerCase(Locale.ROOT))
                        .setOperator(upgrade.operator())
                        .setStartedAt(Answers.timestamp(upgrade.startedAt()))
                        .setWaitsFor(view.waitsFor());
        upgrade.endedAt().map(Answers::timestamp).ifPresent(message::setEndedAt);
        upgrade.causes().forEach(cause -> message.addCauses(blocker(cause)));
        view.hosts().forEach(host -> message.addHosts(host(host)));
        return message.build();
    }

    private static UpgradedHost host(HostUpgrade host) {
        var work = host.work();
        var message =
                UpgradedHost.newBuilder()
                        .setHostId(work.hostId())
                        .setName(work.name())
                        .setBatch(work.batch() + 1)
                        .setFromVersion(work.from().version())
                        .setFromBuild(work.from().build())
                        .setToBuild(work.target().build())
                        .setState(
                                switch (host.state()) {
                                    case WAITING -> "waiting";
                                    case SENT -> "upgrading";
                                    case DONE -> "done";
                                    case RETURNED -> "returned";
                                    case REFUSED -> "refused";
                                    case LOST -> "lost";
                                    case AWAY -> "away";
                                })
                        .setDetail(host.step().detail())
                        .addAllLogLines(host.step().logLines());
        host.step().startedAt().map(Answers::timestamp).ifPresent(message::setStartedAt);
        host.step().endedAt().map(Answers::timestamp).ifPresent(message::setEndedAt);
        return message.build();
    }

    static io.davit.proto.operator.v1.Blocker blocker(Blocker why) {
        return io.davit.proto.operator.v1.Blocker.newBuilder()
                .setHost(why.host())
                .setCause(why.cause())
                .setRemedy(why.remedy())
                .build();
    }

    /** An archive that hosts may be upgraded to. */
    public static AgentPackage of(io.davit.controller.cluster.agentupgrade.AgentPackage each) {
        return AgentPackage.newBuilder()
                .setVersion(each.version())
                .setBuild(each.build())
                .setArch(each.arch())
                .setSha256(each.sha256())
                .setSizeBytes(each.sizeBytes())
                .setOwn(each.builtIn())
                .build();
    }
}
