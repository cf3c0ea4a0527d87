package io.davit.agent.health;

import static io.davit.agent.health.ProbeToWire.text;

import io.davit.common.ProbeDetails;
import io.davit.proto.agent.v1.LocalData;
import io.davit.proto.agent.v1.LocalPathKind;
import io.davit.proto.agent.v1.PersistentVolumes;

/** Converts the readings about volumes to messages. */
final class VolumesToWire {

    private VolumesToWire() {}

    static PersistentVolumes persistentVolumes(ProbeDetails.PersistentVolumes page) {
        var message = PersistentVolumes.newBuilder().setNextPage(page.nextPage());
        for (ProbeDetails.PersistentVolume volume : page.volumes()) {
            message.addVolumesBuilder()
                    .setName(text(volume.name()))
                    .setPath(text(volume.path()))
                    .setNode(text(volume.node()))
                    .setClaim(text(volume.claim()))
                    .setReclaimPolicy(text(volume.reclaimPolicy()))
                    .setCapacity(text(volume.capacity()))
                    .setEphemeral(volume.ephemeral());
        }
        return message.build();
    }

    static LocalData localData(ProbeDetails.LocalData page) {
        var message = LocalData.newBuilder().setNextPage(page.nextPage());
        for (ProbeDetails.LocalPath path : page.paths()) {
            message.addPathsBuilder()
                    .setPath(text(path.path()))
                    .setKind(
                            switch (path.kind()) {
                                case VOLUME -> LocalPathKind.LOCAL_PATH_KIND_VOLUME;
                                case ADDED_FILE -> LocalPathKind.LOCAL_PATH_KIND_ADDED_FILE;
                                case EXTERNAL -> LocalPathKind.LOCAL_PATH_KIND_EXTERNAL;
                            })
                    .setSizeBytes(path.sizeBytes())
                    .setSizeIsPartial(path.sizeIsPartial());
        }
        return message.build();
    }
}
