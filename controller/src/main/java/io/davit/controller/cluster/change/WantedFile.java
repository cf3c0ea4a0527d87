package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.StandIn;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ReadSpec;
import io.davit.controller.model.spec.SpecText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A cluster's file as it is to be accepted.
 *
 * @param yaml with the addresses of these machines
 * @param standIns those that it did not name yet
 */
record WantedFile(byte[] yaml, ReadSpec read, List<StandIn> standIns) {

    WantedFile {
        standIns = List.copyOf(standIns);
    }

    /**
     * A person's file, in which hosts whose places spare machines have taken may have the addresses
     * of before.
     *
     * @param accepted the cluster as it is
     * @param known what stands in for its hosts
     * @param replaced hosts whose places others are to take now: of them the file says where
     * @param reader of files without problems
     */
    static WantedFile of(
            byte[] yaml,
            ReadSpec read,
            Optional<AcceptedCluster> accepted,
            List<StandIn> known,
            Set<String> replaced,
            Function<byte[], ReadSpec> reader) {
        var file = new WantedFile(yaml, read, List.of());
        for (StandIn standIn : known) {
            boolean has =
                    accepted.flatMap(it -> it.spec().cluster().host(standIn.host()))
                            .filter(it -> it.address().equals(standIn.address()))
                            .isPresent();
            var before = file.host(standIn);
            if (has && before.isPresent() && !replaced.contains(standIn.host())) {
                file = file.with(standIn, before.get(), reader);
            }
        }
        return file;
    }

    /** The host whose address is that of before. */
    private Optional<HostSpec> host(StandIn standIn) {
        return read.spec()
                .flatMap(it -> it.cluster().host(standIn.host()))
                .filter(it -> it.address().equals(standIn.formerly()));
    }

    private WantedFile with(StandIn standIn, HostSpec host, Function<byte[], ReadSpec> reader) {
        byte[] next = SpecText.withAddress(yaml, read, host, standIn.address());
        var all = new ArrayList<>(standIns);
        all.add(standIn);
        return new WantedFile(next, reader.apply(next), all);
    }
}
