package io.davit.agent.profile;

import io.davit.common.Names;
import java.util.Map;
import java.util.regex.Pattern;

/** A named, typed health check: what is asked of whom. */
public sealed interface Probe {

    /** An IPv4 or IPv6 address or a DNS name, as a probe's argument. */
    Pattern ADDRESS = Pattern.compile("[0-9a-zA-Z]([0-9a-zA-Z.:-]{0,251}[0-9a-zA-Z])?|::1");

    Pattern PORT = Pattern.compile("[1-9][0-9]{0,4}");
    Pattern NODE = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");

    /** As Kubernetes says it of a kubelet: "v1.34.1+k3s1". */
    Pattern VERSION = Pattern.compile("v[0-9][0-9A-Za-z.+-]{0,62}");

    /** Selects a page of a list: empty for the first page, else the token from the previous one. */
    Pattern PAGE = Pattern.compile("[A-Za-z0-9_=+/-]{0,2048}");

    /** The wire name. */
    String name();

    /** Grammar of each argument; all of them are needed. */
    default Map<String, Pattern> arguments() {
        return Map.of();
    }

    /** Whether a TCP connection from here gets any answer. Arguments address, port. */
    record Reaches(String name) implements Probe {
        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("address", ADDRESS, "port", PORT);
        }
    }

    /** Whether any machine has this address now. Argument address. */
    record Taken(String name) implements Probe {
        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("address", ADDRESS);
        }
    }

    /** Succeeds only if the agent is sure that nothing exists at a path. Argument path. */
    record FileMissing(String name) implements Probe {
        private static final Pattern PATH = Pattern.compile("/[ -~]{1,1024}");

        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("path", PATH);
        }
    }

    /** GET over plain HTTP on 127.0.0.1; ok is 200 with this text in the body. */
    record LoopbackGet(String name, int port, String path, String expected) implements Probe {}

    /** The member on this host: its own status and the member list. */
    record EtcdMember(String name) implements Probe {}

    /**
     * The database of the member on this host. Succeeds if the member serves a linearizable read,
     * also under the NOSPACE alarm.
     */
    record EtcdStorage(String name) implements Probe {}

    /** Whether a key with this prefix stands in etcd. */
    record EtcdKey(String name, String prefix) implements Probe {}

    /** GET over TLS on 127.0.0.1, trusting this file; ok is 200 with this body. */
    record TlsGet(String name, int port, String path, String caFile, String expected)
            implements Probe {}

    /** The checks that the API server on this host makes of itself, as its admin sees them. */
    record ApiChecks(String name, String path) implements Probe {}

    /** A node in the API. Argument name. */
    record Node(String name, boolean mustBeReady) implements Probe {
        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("name", NODE);
        }
    }

    /** A node in the API runs this version of k3s. Arguments name, version. */
    record NodeVersion(String name) implements Probe {
        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("name", NODE, "version", VERSION);
        }
    }

    /** A node in the API tells of another boot than this one. Arguments name, before. */
    record NodeBooted(String name) implements Probe {
        private static final Pattern BOOT = Pattern.compile("[0-9a-z-]{1,64}");

        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("name", NODE, "before", BOOT);
        }
    }

    /** All nodes in one reply, for controllers that do not know {@link NodePage}. */
    record NodeStates(String name) implements Probe {}

    /** A list that is read one page at a time. Argument page. */
    sealed interface Paged extends Probe {
        @Override
        default Map<String, Pattern> arguments() {
            return Map.of("page", PAGE);
        }
    }

    /** The nodes in the API, with the fields that Davit changes. */
    record NodePage(String name) implements Paged {}

    /** The PersistentVolumes of type local or hostPath. */
    record PersistentVolumes(String name) implements Paged {}

    /** The user data on this host, with sizes. */
    record LocalData(String name, UserData places) implements Paged {}

    /** The unit is active. */
    record UnitActive(String name, String unit) implements Probe {}

    /** HAProxy's unit is active, and its admin socket answers. */
    record HaproxyServing(String name, String unit, String socket, String backend)
            implements Probe {}

    /** A server of HAProxy's backend is up by HAProxy's own check. Argument server. */
    record HaproxyServer(String name, String socket, String backend) implements Probe {
        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("server", Names.LABEL);
        }
    }

    /**
     * The endpoint that workers join by: {@code /ping} over TLS, and the CA it serves against the
     * hash in the token file. Arguments address, port.
     */
    record K3sEndpoint(String name, String tokenFile) implements Probe {
        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("address", ADDRESS, "port", PORT);
        }
    }

    /**
     * The numbers of the member on this host, from its metrics listener on loopback: whether it has
     * a leader, is one, and how full its database is.
     */
    record EtcdNumbers(String name) implements Probe {}

    /** All servers of HAProxy's backend; ok while one of them is up. */
    record HaproxyBackends(String name, String socket, String backend) implements Probe {}

    /**
     * The address that keepalived keeps: its unit is active, and whether this host has the address
     * now. Always ok on a host whose load balancer has none.
     */
    record VirtualIp(String name, String unit, String configFile) implements Probe {}

    /** The node that this host is, by the name in k3s' configuration. */
    record OwnNode(String name, String configFile) implements Probe {}

    /** The Ready condition of the first 1,000 nodes; ok if they can be read. */
    record Nodes(String name) implements Probe {}

    /** What runs in kube-system and lacks Pods; ok if it can be read. */
    record Workloads(String name) implements Probe {}

    /** One workload is there, and has all its Pods. Arguments kind, namespace, name. */
    record Workload(String name) implements Probe {
        private static final Pattern KIND =
                Pattern.compile("Deployment|StatefulSet|DaemonSet|CronJob");

        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("kind", KIND, "namespace", Names.LABEL, "name", NODE);
        }
    }

    /** API versions that Kubernetes is going to drop, and that the server here was asked for. */
    record RequestedApis(String name) implements Probe {}

    /** Admission webhooks that nobody answers, or Pods of one node alone. */
    record Webhooks(String name) implements Probe {}

    /** Which of the Helm charts that K3s brings the cluster has. */
    record PackagedCharts(String name) implements Probe {}

    /** The Pods of a node that would hold up whoever drains it now. Argument name. */
    record HeldPods(String name) implements Probe {
        @Override
        public Map<String, Pattern> arguments() {
            return Map.of("name", NODE);
        }
    }

    /** As {@link K3sEndpoint}, of the server in k3s' configuration. */
    record OwnEndpoint(String name, String configFile, String tokenFile) implements Probe {}

    /** The last lines that the unit logged; always ok. */
    record UnitLog(String name, String unit) implements Probe {}
}
