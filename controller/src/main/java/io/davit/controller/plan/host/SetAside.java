package io.davit.controller.plan.host;

import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The directories on a host that contain the data that {@code davit repair} has set aside. */
public final class SetAside {

    private static final Pattern NAME = Pattern.compile("set-aside-([0-9]{1,8})(\\.partial)?");

    private SetAside() {}

    /** Returns the absolute path of a role's set-aside directory. */
    public static String path(Role role, String name) {
        return (role == Role.ETCD ? "/var/lib/etcd/" : "/var/lib/rancher/k3s/") + name;
    }

    /** Returns a name that follows all existing ones. */
    public static String nextName(RoleInventory inventory) {
        int last =
                inventory.dataDirectories().stream()
                        .map(NAME::matcher)
                        .filter(Matcher::matches)
                        .mapToInt(name -> Integer.parseInt(name.group(1)))
                        .max()
                        .orElse(0);
        return "set-aside-" + (last + 1);
    }

    /** Returns the number of the role's set-aside directories, including unfinished ones. */
    public static long count(RoleInventory inventory) {
        return inventory.dataDirectories().stream().filter(NAME.asMatchPredicate()).count();
    }

    /** Returns whether the agent has finished moving the role's data to this directory. */
    public static boolean isDone(BoundHost host, Role role, String name) {
        return host.inventory(role.text()).dataDirectories().contains(name);
    }

    /** Returns the step that stops the role's service and moves its data. */
    public static Step step(BoundHost host, Role role, String name) {
        return Step.of(
                        host.name() + "/" + role.text() + "/set-aside",
                        new AgentWork.RunAction(Action.SET_ASIDE, Map.of("name", name)),
                        new Reason(Reason.Why.ASKED, "repair"),
                        Deadlines.REMOVE)
                .on(host, role.text())
                .with(Effect.STOP);
    }

    /** Warns about the host's set-aside directories, because Davit never deletes them. */
    static void warn(BoundHost host, PlanBuilder draft) {
        var paths = new ArrayList<String>();
        for (Role role : host.ownRoles()) {
            host.inventory(role.text()).dataDirectories().stream()
                    .filter(NAME.asMatchPredicate())
                    .forEach(name -> paths.add(path(role, name)));
        }
        if (!paths.isEmpty()) {
            draft.warn(
                    "%s: data that `davit repair` set aside still uses disk space; when you no longer need it, run `rm -r %s` on the host"
                            .formatted(host.name(), String.join(" ", paths)));
        }
    }
}
