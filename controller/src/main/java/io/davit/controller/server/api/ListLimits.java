package io.davit.controller.server.api;

/** The largest lists that the controller returns. Clients use them to detect a truncated list. */
public final class ListLimits {

    public static final int EVENTS = 1_000;
    public static final int AUDIT_ROWS = 1_000;

    private ListLimits() {}
}
