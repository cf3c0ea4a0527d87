package io.davit.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.proto.operator.v1.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventFeedTest {

    @Test
    void eachEventIsReportedOnceEvenIfItsHostIsRenamed() {
        Event up = Event.newBuilder().setText("up").setHost("3f9a01").build();
        Event down = Event.newBuilder().setText("down").build();
        var feed = new EventFeed();

        assertThat(feed.newIn(List.of(up))).containsExactly(up);
        assertThat(feed.newIn(List.of(up.toBuilder().setHost("w1").build(), down)))
                .containsExactly(down);
        assertThat(feed.newIn(List.of(down, down))).containsExactly(down);
        assertThat(feed.newIn(List.of(down, down))).isEmpty();
    }
}
