package io.davit.controller.engine.run;

import io.davit.common.HostId;
import io.davit.controller.engine.ports.BlobStore;
import io.davit.controller.fleet.session.BlobUploads;
import java.util.ArrayList;
import java.util.List;

/** Keeps the names of what arrived whole. */
final class HeldBlobs implements BlobStore {

    private final List<String> names = new ArrayList<>();

    synchronized List<String> names() {
        return List.copyOf(names);
    }

    @Override
    public synchronized boolean holds(String cluster, String name) {
        return names.contains(name);
    }

    @Override
    public BlobUploads.Incoming open(String cluster, HostId from, BlobUploads.Head head) {
        if (holds(cluster, head.name())) {
            throw new AssertionError(head.name() + " is held already");
        }
        return new BlobUploads.Incoming() {
            @Override
            public void take(byte[] data) {
                // only its name is of interest
            }

            @Override
            public void finish() {
                keep(head.name());
            }

            @Override
            public void discard() {
                // nothing was written
            }
        };
    }

    private synchronized void keep(String name) {
        names.add(name);
    }
}
