package io.davit.controller.model.observed;

/** Behavior that older agents lack. */
public enum AgentFeature {
    /** The removal of a role erases volumes only if the step says so. */
    KEEPS_VOLUMES,
    /** The agent installs add-ons. */
    ADDONS,
    /** The agent has the action {@code set-aside}, and reports the directories that it creates. */
    SETS_DATA_ASIDE,

    /** The agent lists nodes page by page, without a limit. */
    PAGES_NODES,
    /** The agent reads etcd's alarms, and can compact, defragment and clear NOSPACE. */
    MAINTAINS_ETCD,
    /** The agent accepts credentials in registries.yaml, and treats that file as a secret. */
    REGISTRY_AUTH
}
