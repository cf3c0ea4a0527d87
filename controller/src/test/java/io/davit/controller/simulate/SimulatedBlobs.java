package io.davit.controller.simulate;

import io.davit.common.HostId;
import io.davit.controller.fleet.session.BlobUploads;

/** Takes whatever is sent, and keeps nothing of it. */
final class SimulatedBlobs implements BlobUploads {

    @Override
    public Incoming open(HostId from, Head head, Runnable breakOff) {
        return new Incoming() {
            @Override
            public void take(byte[] data) {
                // it is not looked at
            }

            @Override
            public void finish() {
                // all of it came
            }

            @Override
            public void discard() {
                // there is nothing to remove
            }
        };
    }
}
