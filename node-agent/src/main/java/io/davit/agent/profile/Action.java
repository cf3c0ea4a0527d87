package io.davit.agent.profile;

import io.davit.common.Names;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A named command. Arguments stand in it as {@code {{name}}}, each with a grammar; no shell ever
 * sees them.
 */
public sealed interface Action {

    /** The wire name. */
    String name();

    /** Grammar of each argument; all of them are needed. */
    Map<String, Pattern> arguments();

    Duration deadline();

    /**
     * One line to a unix socket; the answer is read to its end.
     *
     * @param done the question and the answer that tell that there is nothing to do; empty without
     *     a check of its own
     * @param settled what is waited for afterwards, in vain if need be
     */
    record UnixSocketLine(
            String name,
            Map<String, Pattern> arguments,
            Duration deadline,
            String socket,
            String line,
            Optional<Question> done,
            Optional<Settled> settled)
            implements Action {
        public UnixSocketLine {
            arguments = Map.copyOf(arguments);
        }
    }

    /**
     * A read-only question.
     *
     * @param answer an expression that is found in the answer where nothing is left to do; {@code
     *     {{name}}} stands for the argument, literally
     */
    record Question(String line, String answer) {}

    /**
     * Something that comes about after a command, or not: an action does not fail for it.
     *
     * @param most the longest wait
     */
    record Settled(Question question, Duration most) {}

    /** Something done to a Node object through the API of the server on this host. */
    record NodeTask(String name, Map<String, Pattern> arguments, Duration deadline, Task task)
            implements Action {

        public NodeTask {
            arguments = Map.copyOf(arguments);
        }

        /** The closed list. */
        public enum Task {
            CORDON,
            UNCORDON,
            DRAIN,
            /** A drain by the rules that its arguments give. */
            EVICT,
            DELETE,
            /** Only the password that K3s keeps of a machine that had this name before. */
            FORGET_PASSWORD,
            LABEL
        }
    }

    /**
     * Something done to what k3s' servers share, in the datastore behind the server on this host.
     */
    record BootstrapTask(String name, Duration deadline, Task task) implements Action {

        /** The closed list. */
        public enum Task {
            /** It opens with the next token as well. */
            ADMIT_NEXT,
            /** It opens with the token of this host, and with no other. */
            REFUSE_EARLIER,
            /**
             * The datastore is one from before, and k3s does not run. It opens with the token of
             * this host and no other, and this host has no newer keys than there are in it.
             */
            TAKE_RESTORED
        }

        @Override
        public Map<String, Pattern> arguments() {
            return Map.of();
        }
    }

    /**
     * A Job is made of a CronJob through the API of the server on this host, and has to succeed.
     */
    record JobTask(String name, Duration deadline) implements Action {
        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("namespace", Names.LABEL, "name", Probe.NODE);
        }
    }

    /** Something done to etcd as a whole, through the member on this host. */
    record EtcdTask(String name, Map<String, Pattern> arguments, Duration deadline, Task task)
            implements Action {

        public EtcdTask {
            arguments = Map.copyOf(arguments);
        }

        /** The closed list. */
        public enum Task {
            /** Another host joins as a learner, without a vote. */
            ADD,
            /** A learner gets its vote, once it has what the others have. */
            PROMOTE,
            /** A member gets a new peer URL. */
            UPDATE,
            /** Another host is no member any more. */
            REMOVE,
            /** The data get the form of the minor version before. */
            ENABLE_DOWNGRADE,
            /** They get that of what the members run again. */
            CANCEL_DOWNGRADE
        }
    }

    /**
     * Stops the role's service and moves its state into a new subdirectory, for {@code davit
     * repair}.
     *
     * @param directory the directory that contains the state and receives the subdirectory
     * @param state matches the names of the entries in {@code directory} that are moved
     * @param kept paths inside those entries that stay in place, relative to {@code directory}
     * @param checkpoints absolute paths of small files elsewhere that are moved as well
     * @param passwordFile a file that is moved only if it contains no usable password
     */
    record SetAside(
            String directory,
            Pattern state,
            List<String> kept,
            List<String> checkpoints,
            Optional<String> passwordFile)
            implements Action {

        /** Matches the subdirectories, including those of an interrupted action. */
        public static final String DIRECTORIES = "set-aside-[0-9]+(\\.partial)?";

        public SetAside {
            kept = List.copyOf(kept);
            checkpoints = List.copyOf(checkpoints);
        }

        @Override
        public String name() {
            return "set-aside";
        }

        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("name", Pattern.compile("set-aside-[1-9][0-9]{0,8}"));
        }

        @Override
        public Duration deadline() {
            return Duration.ofMinutes(10);
        }
    }

    /** Maintenance of etcd's database, through the member on this host. */
    record EtcdMaintenanceTask(
            String name, Map<String, Pattern> arguments, Duration deadline, Task task)
            implements Action {

        public EtcdMaintenanceTask {
            arguments = Map.copyOf(arguments);
        }

        /** The kinds of maintenance. */
        public enum Task {
            COMPACT,
            DEFRAGMENT,
            DISARM_NOSPACE
        }
    }
}
