package io.davit.controller.plan.step;

/**
 * Why apply would refuse, or why an operation stopped.
 *
 * @param host spec name, empty where it concerns no single host
 * @param role empty where it concerns no single role
 * @param step id, empty before there is one
 * @param remedy empty where it passes by itself, and nobody has to do anything
 */
public record Blocker(String host, String role, String step, String cause, String remedy) {

    /** About the whole cluster, until it is said where. */
    public static Blocker of(String cause, String remedy) {
        return new Blocker("", "", "", cause, remedy);
    }

    /** On this host, by its spec name. */
    public Blocker at(String onHost) {
        return at(onHost, "", "");
    }

    /** With this role of the host. */
    public Blocker at(String onHost, String inRole) {
        return at(onHost, inRole, "");
    }

    /** At the step where it came up. */
    public Blocker at(String onHost, String inRole, String atStep) {
        return new Blocker(onHost, inRole, atStep, cause, remedy);
    }
}
