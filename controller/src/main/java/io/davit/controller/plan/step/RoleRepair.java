package io.davit.controller.plan.step;

import io.davit.common.Kind;
import io.davit.controller.model.spec.Role;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The repair of one role. It records the state before the repair, so that a later plan can tell
 * which work is done.
 */
public sealed interface RoleRepair {

    Role role();

    /**
     * Stops the role's services and starts them again.
     *
     * @param serving the role serves clients now, so that the restart interrupts them
     * @param invocations systemd's IDs of the processes to stop
     */
    @Kind("Restart")
    record Restart(Role role, boolean serving, Set<String> invocations) implements RoleRepair {

        public Restart {
            invocations = Collections.unmodifiableSortedSet(new TreeSet<>(invocations));
        }
    }

    /**
     * Sets the state of K3s aside and installs K3s again.
     *
     * @param serving the role serves clients now, so that the repair interrupts them
     * @param setAside the name of the directory that receives the state
     */
    @Kind("Reinstall")
    record Reinstall(Role role, boolean serving, String setAside) implements RoleRepair {}

    /**
     * Removes the host's etcd member, sets its data aside, and adds the host as a new member.
     *
     * @param dataDirectory identifies the member to remove; empty if the host is not a member
     * @param setAside the name of the directory that receives the data
     */
    @Kind("Rejoin")
    record Rejoin(String dataDirectory, String setAside) implements RoleRepair {

        @Override
        public Role role() {
            return Role.ETCD;
        }
    }
}
