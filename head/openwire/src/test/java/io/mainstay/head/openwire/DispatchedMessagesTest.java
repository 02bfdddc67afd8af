package io.mainstay.head.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.openwire.wire.OpenWireId;
import io.mainstay.head.openwire.wire.OpenWireMessage;
import io.mainstay.head.openwire.wire.OpenWireMessageId;
import io.mainstay.head.openwire.wire.OpenWireRequest.AckType;
import io.mainstay.head.openwire.wire.OpenWireRequest.MessageAck;
import io.mainstay.messaging.api.JmsDestination;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

class DispatchedMessagesTest {

    private static final OpenWireId ID = new OpenWireId("a", 1, 1);
    private static final long TRANSACTION = 1;

    private final DispatchedMessages messages = new DispatchedMessages();

    @BeforeEach
    void dispatchFour() {
        for (int n = 1; n <= 4; n++) {
            messages.add(OpenWireMessage.empty(JmsDestination.ofQueue("q"), current(n)), null, n);
        }
    }

    private static OpenWireMessageId current(int n) {
        return new OpenWireMessageId("m" + n, new OpenWireMessageId.Key(ID, n), 100 + n);
    }

    private static OpenWireMessageId beforeFailover(int n) {
        return new OpenWireMessageId("m" + n, current(n).key(), n);
    }

    private List<Long> tags(OpenWireMessageId first, OpenWireMessageId last, int count) {
        return messages
                .match(new MessageAck(TRANSACTION, ID, AckType.STANDARD, first, last, count, null))
                .stream()
                .map(DispatchedMessages.Entry::tag)
                .toList();
    }

    @Test
    void rangeNeverExceedsItsCount() {
        assertThat(tags(current(2), current(4), 3)).containsExactly(2L, 3L, 4L);
        assertThat(tags(current(2), current(4), 2)).isEmpty();
        assertThat(tags(current(4), current(2), 3)).isEmpty();
    }

    @Test
    void rangeFromBeforeAFailoverMatchesOnlyReplayedMessages() {
        assertThat(tags(beforeFailover(1), beforeFailover(3), 3)).isEmpty();
        messages.markReplayed(current(1));
        messages.markReplayed(current(3));
        assertThat(tags(beforeFailover(1), current(2), 3)).containsExactly(1L, 3L, 2L);
    }

    @Test
    void ackOfAnotherMessageAtTheSamePositionIsIgnored() {
        assertThat(tags(null, beforeFailover(1), 1)).containsExactly(1L);
        assertThat(tags(null, new OpenWireMessageId("other", current(1).key(), 1), 1)).isEmpty();
    }
}
