package io.davit.controller.fleet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TransfersTest {

    private static final HostId GREEDY = new HostId("1".repeat(32));
    private static final HostId OTHER = new HostId("2".repeat(32));

    private final Transfers transfers = new Transfers();
    private final List<String> ended = new ArrayList<>();

    private void begin(HostId host, String name) {
        transfers.add(host, (_, _) -> ended.add(name));
    }

    @Test
    void theOldestTransfersOfAHostEndWhereItBeginsTooManyAndThoseOfOthersGoOn() {
        begin(OTHER, "other");
        for (int i = 0; i < Transfers.MOST; i++) {
            begin(GREEDY, "greedy " + i);
        }
        assertThat(ended).isEmpty();

        begin(GREEDY, "one more");

        assertThat(ended).containsExactly("greedy 0");
    }
}
