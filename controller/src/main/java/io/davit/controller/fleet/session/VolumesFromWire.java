package io.davit.controller.fleet.session;

import static io.davit.controller.fleet.session.ProbeFromWire.entries;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.LocalPath;
import io.davit.proto.agent.v1.LocalData;
import io.davit.proto.agent.v1.LocalPathKind;
import io.davit.proto.agent.v1.PersistentVolumes;

/** Converts the agents' readings about volumes. */
final class VolumesFromWire {

    private VolumesFromWire() {}

    static ProbeDetails persistentVolumes(PersistentVolumes message) {
        return new ProbeDetails.PersistentVolumes(
                entries(
                        message.getVolumesList(),
                        it ->
                                new ProbeDetails.PersistentVolume(
                                        it.getName(),
                                        it.getPath(),
                                        it.getNode(),
                                        it.getClaim(),
                                        it.getReclaimPolicy(),
                                        it.getCapacity(),
                                        it.getEphemeral()),
                        it -> !it.name().isEmpty()),
                message.getNextPage());
    }

    static ProbeDetails localData(LocalData message) {
        return new ProbeDetails.LocalData(
                entries(
                        message.getPathsList(),
                        it ->
                                new LocalPath(
                                        it.getPath(),
                                        kind(it.getKind()),
                                        Math.max(0, it.getSizeBytes()),
                                        it.getSizeIsPartial()),
                        it -> !it.path().isEmpty()),
                message.getNextPage());
    }

    /** An unknown kind counts as deleted, so that the plan warns about it. */
    private static LocalPath.Kind kind(LocalPathKind kind) {
        return switch (kind) {
            case LOCAL_PATH_KIND_VOLUME -> LocalPath.Kind.VOLUME;
            case LOCAL_PATH_KIND_EXTERNAL -> LocalPath.Kind.EXTERNAL;
            case LOCAL_PATH_KIND_ADDED_FILE, LOCAL_PATH_KIND_UNSPECIFIED, UNRECOGNIZED ->
                    LocalPath.Kind.ADDED_FILE;
        };
    }
}
