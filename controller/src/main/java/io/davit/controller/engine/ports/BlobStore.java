package io.davit.controller.engine.ports;

import io.davit.common.HostId;
import io.davit.controller.fleet.session.BlobUploads;
import io.davit.controller.fleet.session.BlobUploads.BlobRefusedException;

/** Where what hosts send is kept. */
public interface BlobStore {

    /** Keeps nothing, and has no room for anything. */
    BlobStore NONE =
            new BlobStore() {
                @Override
                public BlobUploads.Incoming open(String cluster, HostId from, BlobUploads.Head head)
                        throws BlobRefusedException {
                    throw new BlobRefusedException(
                            BlobRefusedException.Cause.NO_ROOM,
                            "this controller has no storage for uploaded files");
                }

                @Override
                public boolean holds(String cluster, String name) {
                    return false;
                }
            };

    /**
     * Begins to take one.
     *
     * @throws BlobRefusedException if there is no room for it
     */
    BlobUploads.Incoming open(String cluster, HostId from, BlobUploads.Head head)
            throws BlobRefusedException;

    /** Whether all of it is here. */
    boolean holds(String cluster, String name);
}
