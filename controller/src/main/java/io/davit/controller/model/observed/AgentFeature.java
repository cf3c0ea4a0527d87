package io.davit.controller.model.observed;

/** Behavior that older agents lack. */
public enum AgentFeature {
    /** The removal of a role erases volumes only if the step says so. */
    KEEPS_VOLUMES,
    /** The agent lists nodes page by page, without a limit. */
    PAGES_NODES
}
