package io.davit.controller.model.version;

/** Of K3s and of the etcd beside it. */
public record Versions(K3sVersion k3s, EtcdVersion etcd) {

    /** It cannot always be reached from these in one step. */
    public boolean isOtherMinorThan(Versions before) {
        return !K3sMinor.of(k3s).equals(K3sMinor.of(before.k3s))
                || etcd.major() != before.etcd.major()
                || etcd.minor() != before.etcd.minor();
    }

    /** What is another one than before, for people: "k3s v1.35.6+k3s1, etcd 3.6.14". */
    public String textBeside(Versions before) {
        String etcdText = etcd.equals(before.etcd) ? "" : "etcd " + etcd;
        if (k3s.equals(before.k3s)) {
            return etcdText;
        }
        return "k3s " + k3s + (etcdText.isEmpty() ? "" : ", " + etcdText);
    }
}
