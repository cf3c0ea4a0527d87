package io.davit.controller.model.spec;

import java.util.Arrays;
import java.util.Optional;

/** What has another version when an upgrade pauses. */
public enum UpgradeStage {
    /** All members of etcd. */
    ETCD("etcd", "the etcd members"),
    /** All control-plane hosts. */
    SERVERS("servers", "the servers"),
    /** The first worker. */
    CANARY("canary", "the first worker");

    private final String text;
    private final String name;

    UpgradeStage(String text, String name) {
        this.text = text;
        this.name = name;
    }

    /** As written in the spec. */
    public String text() {
        return text;
    }

    /** For people: "the servers". */
    public String inWords() {
        return name;
    }

    static Optional<UpgradeStage> of(String text) {
        return Arrays.stream(values()).filter(stage -> stage.text.equals(text)).findFirst();
    }
}
