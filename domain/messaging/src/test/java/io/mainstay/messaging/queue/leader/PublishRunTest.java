package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.command.PinningMarker;
import io.mainstay.messaging.queue.ingress.RunMessage;

import org.junit.jupiter.api.Test;

import java.util.List;

class PublishRunTest {
    private final FakeQueueGroup group = new FakeQueueGroup();

    @Test
    void runIsOneProposalWhateverOtherSessionsPublish() {
        QueueSession outbox = group.open();
        QueueSession other = group.open();
        group.proposalSizes.clear();
        OutgoingMessage message =
                new ComposedMessage(
                        "", "orders", MessageProperties.NONE, new byte[280 << 10], -1, null);

        publish(outbox, new RunMessage(message));
        publish(other, message);
        other.flush();
        publish(other, message);
        publish(outbox, new RunMessage(message));
        publish(outbox, new RunMessage(message));
        outbox.flush();

        assertThat(group.proposalSizes).containsExactly(1, 1, 3);
        assertThat(outbox.pendingBytes()).isZero();
    }

    @Test
    void onlyARunPinsItsPublisher() {
        QueueSession session = group.open();
        OutgoingMessage message =
                new ComposedMessage(
                        "",
                        "orders",
                        MessageProperties.NONE,
                        new byte[1],
                        -1,
                        new PublishId("p", 1));
        publish(session, message);
        session.flush();
        assertThat(group.lastProposalLevel).isLessThan(PinningMarker.LEVEL);

        publish(session, new RunMessage(message));
        session.flush();
        assertThat(group.lastProposalLevel).isEqualTo(PinningMarker.LEVEL);
    }

    private void publish(QueueSession session, OutgoingMessage message) {
        session.publish(message, List.of(group.queue), (_, _) -> {}, 0);
    }
}
