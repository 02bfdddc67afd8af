package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.command.ParkingMarker;
import io.mainstay.messaging.queue.command.PinningMarker;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Once;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Tests the deduplication of idempotent publishes. Complements the generated histories of
/// [QueueMachineTest].
class IdempotentPublishTest {

    private static final long QUEUE = 7;
    private static final long DELAYED = 8;

    private QueueMachine machine = new QueueMachine();
    private long address;

    @Test
    void duplicateIsConfirmedButNotStored() {
        open(-1);
        assertThat(publish(QUEUE, "p", 1, 0)).isEqualTo(PublishReply.STORED);
        assertThat(publish(QUEUE, "p", 1, 0)).isEqualTo(PublishReply.STORED);
        publish(QUEUE, "q", 1, 0);
        assertThat(queue().messages()).isEqualTo(2);
        assertThat(queue().duplicates()).isEqualTo(1);
    }

    @Test
    void rejectedMessageIsAcceptedOnRetryAfterItsSuccessors() {
        open(1);
        publish(QUEUE, "p", 1, 0);
        assertThat(publish(QUEUE, "p", 2, 0)).isEqualTo(PublishReply.REJECTED);
        assertThat(publish(QUEUE, "p", 1, 0)).isEqualTo(PublishReply.STORED);
        open(-1);
        publish(QUEUE, "p", 3, 0);
        publish(QUEUE, "p", 2, 0);
        assertThat(queue().messages()).isEqualTo(3);
        publish(QUEUE, "p", 2, 0);
        assertThat(queue().messages()).isEqualTo(3);
    }

    @Test
    void lateSequenceIsStoredOnceAndAForgottenOneIsRejected() {
        open(-1);
        publishTracked("outbox", 1);
        publishTracked("outbox", 1_000_000);
        long last = 4L * PublishDeduplicator.MAX_GAPS;
        for (long number = 0; number <= last; number += 2) {
            publishTracked("sparse", number);
        }
        machine = copy();
        long before = queue().messages();

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(
                            List.of(
                                    publishTracked("outbox", 1),
                                    publishTracked("outbox", 2),
                                    publishTracked("sparse", last - 30_001)))
                    .containsOnly(PublishReply.STORED);
            assertThat(publishTracked("sparse", 1)).isEqualTo(PublishReply.REJECTED);
        }

        assertThat(queue().messages()).isEqualTo(before + 2);
    }

    @Test
    void sequenceThatLeftTheWindowBeforeAnUpgradeIsRejected() {
        open(-1);
        publish(QUEUE, "p", 10_000, 0);
        assertThat(publishTracked("p", 10_000)).isEqualTo(PublishReply.STORED);
        assertThat(publishTracked("p", 1)).isEqualTo(PublishReply.REJECTED);
        publishTracked("p", 20_000);
        assertThat(publishTracked("p", 1)).isEqualTo(PublishReply.REJECTED);
        publishTracked("p", 9_999);
        assertThat(queue().messages()).isEqualTo(3);
    }

    private PublishReply publishTracked(String publisher, long number) {
        return publish(
                QUEUE, publisher, PublishId.withGapTracking(publisher, number).sequence(), 0);
    }

    @Test
    void recreatedQueueHasNoPublisherState() {
        open(-1);
        publish(QUEUE, "p", 1, 0);
        machine.apply(0, 0, new QueueCommand.Delete(QUEUE));
        open(-1);
        publish(QUEUE, "p", 1, 0);
        assertThat(queue().messages()).isEqualTo(1);
    }

    @Test
    void delayedExchangeDeduplicatesAfterMessageIsRouted() {
        machine.apply(0, 0, new QueueCommand.OpenDelayed(DELAYED));
        publish(DELAYED, "p", 1, 5);
        long first = address;
        publish(DELAYED, "p", 1, 6);
        machine = copy();
        DelayedExchangeState delayed = machine.delayedExchange(DELAYED);
        assertThat(delayed.messages()).isEqualTo(1);
        machine.apply(0, 7, new QueueCommand.SettleDelayed(DELAYED, new long[] {5, first}));
        publish(DELAYED, "p", 1, 8);
        assertThat(machine.delayedExchange(DELAYED).messages()).isZero();
    }

    @Test
    void leastRecentlyUsedPublishersAreEvicted() {
        open(-1);
        for (int i = 0; i < PublishDeduplicator.MAX_PUBLISHERS_PER_QUEUE; i++) {
            publish(QUEUE, "p" + i, 1, 0);
        }
        publish(QUEUE, "p0", 2, 0);
        machine = copy();
        publish(QUEUE, "one more", 1, 0);
        long before = queue().messages();
        publish(QUEUE, "p0", 1, 0);
        publish(QUEUE, "p2", 1, 0);
        assertThat(queue().messages()).isEqualTo(before);
        publish(QUEUE, "p1", 1, 0);
        assertThat(queue().messages()).isEqualTo(before + 1);
    }

    @Test
    void publisherLimitAppliesAcrossQueues() {
        int queues =
                PublishDeduplicator.MAX_PUBLISHERS / PublishDeduplicator.MAX_PUBLISHERS_PER_QUEUE;
        for (long id = 100; id <= 100 + queues; id++) {
            machine.apply(0, 0, new QueueCommand.Open(id, -1, -1));
            for (int i = 0; i < PublishDeduplicator.MAX_PUBLISHERS_PER_QUEUE; i++) {
                publish(id, "p" + i, 1, 0);
            }
        }
        publish(101, "p0", 1, 0);
        publish(100, "p0", 1, 0);
        assertThat(machine.queue(101).duplicates()).isEqualTo(1);
        assertThat(machine.queue(100).duplicates()).isZero();
    }

    @Test
    void idlePublisherIsEvictedWhenAnotherArrives() {
        open(-1);
        publish(QUEUE, "p", 1, 0);
        publish(QUEUE, "other", 1, PublishDeduplicator.IDLE_TIMEOUT_MS - 1);
        publish(QUEUE, "p", 1, PublishDeduplicator.IDLE_TIMEOUT_MS - 1);
        assertThat(queue().messages()).isEqualTo(2);
        publish(QUEUE, "third", 1, PublishDeduplicator.IDLE_TIMEOUT_MS);
        publish(QUEUE, "p", 1, PublishDeduplicator.IDLE_TIMEOUT_MS);
        assertThat(queue().messages()).isEqualTo(4);
    }

    @Test
    void newApplicationIsRejectedInsteadOfEvictingARecentOne() {
        open(-1);
        for (int i = 0; i <= PublishDeduplicator.MAX_PUBLISHERS; i++) {
            publishTracked("p" + i, 1);
            publish(QUEUE, "producer" + i, 1, 0);
        }
        machine = copy();
        assertThat(publishTracked("new", 1)).isEqualTo(PublishReply.REJECTED);
        assertThat(publishTracked("p0", 1)).isEqualTo(PublishReply.STORED);
        assertThat(queue().duplicates()).isEqualTo(1);

        long tracked = PublishId.withGapTracking("new", 1).sequence();
        machine.apply(0, 0, new QueueCommand.Open(100, -1, -1));
        assertThat(
                        List.of(
                                publish(100, "a", tracked, 0),
                                publish(100, "b", tracked, 0),
                                publish(
                                        QUEUE,
                                        "new",
                                        tracked,
                                        PublishDeduplicator.MIN_RETENTION_MS)))
                .containsOnly(PublishReply.STORED);
    }

    @Test
    void handoffToMoreQueuesThanTheLimitIsStoredOnce() {
        long[] targets = new long[2 * (PublishDeduplicator.MAX_PUBLISHERS + 1)];
        for (int i = 0; i < targets.length; i += 2) {
            targets[i] = QUEUE + i;
            machine.apply(0, 0, new QueueCommand.Open(targets[i], -1, -1));
        }
        for (int attempt = 1; attempt <= 2; attempt++) {
            machine.apply(
                    0,
                    0,
                    new QueueCommand.Handoff(
                            new HandoffId(1, 1),
                            new Publish(1_000L * attempt, 100, 10, -1, targets)));
        }
        assertThat(queue().messages()).isEqualTo(1);
    }

    @Test
    void pinnedPublisherIsNeverEvicted() {
        open(-1);
        publish(QUEUE, "mqtt", 1, 0);
        long[] targets = ParkingMarker.append(PinningMarker.append(new long[] {QUEUE, 0}));
        machine.apply(0, 0, new Once("mqtt", 2, new Publish(address + 500, 100, 10, -1, targets)));
        machine = copy();
        long laterMs = PublishDeduplicator.IDLE_TIMEOUT_MS;
        for (int i = 0; i <= PublishDeduplicator.MAX_PUBLISHERS_PER_QUEUE; i++) {
            publish(QUEUE, "p" + i, 1, laterMs);
        }
        publish(QUEUE, "mqtt", 1, laterMs);
        publish(QUEUE, "mqtt", 2, laterMs);
        assertThat(queue().duplicates()).isEqualTo(2);
    }

    @Test
    void commandRoundTrips() {
        byte[] publisher = "Bestellungen-ä".getBytes(StandardCharsets.UTF_8);
        byte[] name = {'x'};
        int once = QueueCommandCodec.onceHeaderBytes(publisher);
        int head = once + QueueCommandCodec.publishHeaderBytes(1);
        ByteBuffer command = ByteBuffer.allocate(head + StoredMessage.bytes(name, name, 2, 3));
        QueueCommandCodec.writeOnceHeader(command, publisher, 1L << 40);
        QueueCommandCodec.writePublishHeader(command, 5_000, 3, new long[] {7, 1}, 1);
        StoredMessage.writePrefix(command, name, name, ByteBuffer.wrap(new byte[] {0, 0}));
        command.put(new byte[] {1, 2, 3}).flip();

        QueueCommand read = machine.decode(QueueCommandCodec.VERSION, command, 10_000);

        assertThat(machine.retainsPayload(read)).isTrue();
        Once numbered = (Once) read;
        assertThat(numbered.publisher()).isEqualTo("Bestellungen-ä");
        assertThat(numbered.sequence()).isEqualTo(1L << 40);
        Publish publish = (Publish) numbered.publish();
        assertThat(publish.address()).isEqualTo(10_000 + head);
        assertThat(publish.bytes()).isEqualTo(command.limit() - head);
        assertThat(publish.targets()).containsExactly(7, 1);
    }

    private void open(long rejectLength) {
        machine.apply(0, 0, new QueueCommand.Open(QUEUE, rejectLength, -1));
    }

    private PublishReply publish(long queue, String publisher, long sequence, long timeMs) {
        address += 1_000;
        Publish publish = new Publish(address, 100, 10, -1, new long[] {queue, 0});
        return machine.apply(0, timeMs, new Once(publisher, sequence, publish)).reply();
    }

    private QueueState queue() {
        return machine.queue(QUEUE);
    }

    private QueueMachine copy() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot(
                part -> {
                    byte[] some = new byte[part.remaining()];
                    part.get(some);
                    bytes.writeBytes(some);
                });
        QueueMachine other = new QueueMachine();
        other.restore(machine.writtenVersion(), ByteBuffer.wrap(bytes.toByteArray()));
        assertThat(other.digest()).isEqualTo(machine.digest());
        return other;
    }
}
