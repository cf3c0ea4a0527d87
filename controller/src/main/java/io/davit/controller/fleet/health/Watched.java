package io.davit.controller.fleet.health;

/**
 * The names of the agents' watched probes that are asked for by name here, as they are on the wire.
 * A test holds them to the agents' catalogue. Others are told, counted and remembered all the same.
 */
public final class Watched {

    public static final String ETCD = "etcd";
    public static final String LOAD_BALANCER = "load-balancer";
    public static final String CONTROL_PLANE = "control-plane";
    public static final String WORKER = "worker";

    /** etcd: a linearizable read through its listener on loopback. */
    public static final String ETCD_HEALTH = "health";

    /** etcd: it has a leader, and room. */
    public static final String ETCD_NUMBERS = "numbers";

    /** HAProxy runs and its admin socket answers. */
    public static final String HAPROXY = "haproxy-serving";

    /** Ok while one server of the backend is up. */
    public static final String BACKENDS = "backends";

    /** keepalived runs, or there is no virtual IP. */
    public static final String VIRTUAL_IP = "virtual-ip";

    /** The API server's own checks. */
    public static final String READYZ = "readyz";

    /** The kubelet's own word, on loopback. */
    public static final String KUBELET = "kubelet";

    /** Control plane: what the cluster runs for itself in kube-system, and lacks. */
    public static final String WORKLOADS = "workloads";

    /** Not watched but asked: the last lines that the role's service logged. */
    public static final String LOG = "log";

    /** The same for keepalived, the second service of a load balancer. */
    public static final String KEEPALIVED_LOG = "keepalived-log";

    /** Asked of etcd: what a member says of itself and of the others. */
    public static final String MEMBER = "member";

    /** Asked of a server with an older agent: the cluster's first 1,000 Node objects. */
    public static final String NODE_STATES = "node-states";

    /** Asked of a server, page by page: the cluster's Node objects. */
    public static final String NODE_PAGE = "node-page";

    /** Asked of a server, page by page: the PersistentVolumes of type local or hostPath. */
    public static final String PERSISTENT_VOLUMES = "persistent-volumes";

    /** Asked of a host, page by page: the user data in the directories of a role. */
    public static final String LOCAL_DATA = "local-data";

    /** Asked of a server: API versions on their way out that it was asked for. */
    public static final String REQUESTED_APIS = "requested-apis";

    /** Asked of a server: admission webhooks that nobody answers, or Pods of one node alone. */
    public static final String WEBHOOKS = "webhooks";

    /** Asked of a server: which of the Helm charts that K3s brings the cluster has. */
    public static final String PACKAGED_CHARTS = "packaged-charts";

    /** Asked of a server: what would hold up whoever drains a node now. */
    public static final String HELD_PODS = "held-pods";

    /** Asked of any host: whether a machine answers at an address. */
    public static final String ADDRESS_TAKEN = "address-taken";

    private Watched() {}
}
