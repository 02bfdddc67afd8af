package io.mainstay.messaging.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Offsets;
import io.mainstay.messaging.api.TopicRecordAccess.ReadResult;
import io.mainstay.messaging.message.FieldTable;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// Tests the start, the cancellation and the read-ahead of consumers whose reads decompress to far more than they requested.
class TopicStreamConsumerTest {

    private static final int RECORDS = 20;
    private static final int RECORDS_PER_READ = 8;
    private static final byte[] VALUE = new byte[100_000];
    private static final int BUDGET_BYTES = 1_000_000;

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final MemoryPool budget = MemoryPool.withLimit(BUDGET_BYTES);

    @Test
    void consumersBeyondTheBudgetReadAgainAndMissNothing() {
        Subscriber first = new Subscriber();
        Subscriber second = new Subscriber();
        assertThat(List.of(first.reads, second.reads)).containsOnly(1);

        second.ackAll();
        first.ackAll();

        List<Long> all = LongStream.range(0, RECORDS).boxed().toList();
        assertThat(first.delivered).isEqualTo(all);
        assertThat(second.delivered).isEqualTo(all);
        assertThat(first.reads).isEqualTo(Math.ceilDiv(RECORDS, RECORDS_PER_READ));
        assertThat(second.reads).isGreaterThan(RECORDS / 2);
        assertThat(budget.tryAdd(BUDGET_BYTES)).isTrue();
    }

    @Test
    void aClosedConsumerReleasesItsReadAhead() {
        Subscriber subscriber = new Subscriber();
        assertThat(budget.tryAdd(BUDGET_BYTES)).isFalse();

        subscriber.consumer.close();

        assertThat(budget.tryAdd(BUDGET_BYTES)).isTrue();
    }

    @Test
    void freedCapacityDeliversNothingBeforeTheStartOffsetIsKnown() {
        CompletableFuture<Void> offsetsKnown = new CompletableFuture<>();
        Subscriber subscriber = new Subscriber(new StreamOffset.At(18), offsetsKnown);

        subscriber.consumer.onWindowOpened();
        runTasks();
        offsetsKnown.complete(null);
        runTasks();
        subscriber.ackAll();

        assertThat(subscriber.delivered).containsExactly(18L, 19L);
    }

    @Test
    void consumerDoesNotContinueAtItsOffsetInARecreatedTopic() {
        Subscriber subscriber = new Subscriber();

        subscriber.topicId++;
        subscriber.ackAll();

        assertThat(subscriber.delivered).hasSize(RECORDS_PER_READ);
        assertThat(subscriber.consumer.isClosed()).isTrue();
    }

    @Test
    void failedTimestampSearchIsRepeatedInsteadOfStartingAtTheOldestRecord() {
        Subscriber subscriber =
                new Subscriber(new StreamOffset.Since(1), CompletableFuture.completedFuture(null));
        assertThat(subscriber.delivered).containsExactly(19L);
    }

    @Test
    void drainEndsWithTheCreditOrAtTheEndOfThePartition() {
        Subscriber browser =
                new Subscriber(
                        new StreamOffset.First(),
                        CompletableFuture.completedFuture(null),
                        new ConsumerOptions(true, "absent IS NULL", false, true));
        List<Integer> deliveredAtDrain = new ArrayList<>();
        for (int credit : List.of(3, 100)) {
            browser.consumer.setCredit(
                    credit, () -> deliveredAtDrain.add(browser.delivered.size()));
            runTasks();
        }
        assertThat(deliveredAtDrain).containsExactly(3, RECORDS);
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /// A consumer with a prefetch of one, and its topic.
    private final class Subscriber implements DeliveryListener, TopicRecordAccess {
        final List<Long> delivered = new ArrayList<>();
        final TopicStreamConsumer consumer;
        final CompletableFuture<Void> offsetsKnown;
        int reads;
        int searches;
        long topicId;

        Subscriber() {
            this(new StreamOffset.First(), CompletableFuture.completedFuture(null));
        }

        Subscriber(StreamOffset from, CompletableFuture<Void> offsetsKnown) {
            this(from, offsetsKnown, ConsumerOptions.NONE);
        }

        Subscriber(
                StreamOffset from, CompletableFuture<Void> offsetsKnown, ConsumerOptions options) {
            this.offsetsKnown = offsetsKnown;
            QueueView stream =
                    new QueueView(
                            1,
                            0,
                            "/",
                            "s",
                            QueueView.Type.STREAM,
                            true,
                            false,
                            "",
                            FieldTable.EMPTY,
                            QueueSettings.DEFAULT,
                            "",
                            "");
            consumer =
                    new TopicStreamConsumer(
                            this,
                            budget,
                            new TopicBackedStream(stream, "t", 0),
                            new ConsumerSpec("c", false, false, 1, 0, null, from, options),
                            this,
                            tasks::add);
            consumer.start();
            runTasks();
        }

        void ackAll() {
            for (int i = 0; i < delivered.size(); i++) {
                consumer.settle(delivered.get(i), delivered.get(i), Settlement.ACK);
                runTasks();
            }
        }

        @Override
        public void read(
                String topic, int partition, long offset, int maxBytes, Consumer<ReadResult> done) {
            reads++;
            long end = Math.min(RECORDS, offset + RECORDS_PER_READ);
            List<Entry> records =
                    LongStream.range(offset, end)
                            .mapToObj(at -> new Entry(at, 0, null, VALUE, List.of()))
                            .toList();
            done.accept(new ReadResult(records, end, ""));
        }

        @Override
        public void onDelivery(QueueConsumer to, Delivery delivery) {
            delivered.add(delivery.sequence());
        }

        @Override
        public CompletableFuture<String> ensureTopic(String topic, int replicationFactor) {
            return CompletableFuture.completedFuture("");
        }

        @Override
        public CompletableFuture<Optional<List<Offsets>>> currentOffsets(
                String topic, List<Integer> partitions) {
            return offsetsKnown.thenApply(_ -> Optional.of(List.of(recentOffsets(topic, 0))));
        }

        @Override
        public long topicId(String topic) {
            return topicId;
        }

        @Override
        public int raftGroupOf(String topic, int partition) {
            return 1;
        }

        @Override
        public boolean hasNamespace(String namespace) {
            return false;
        }

        @Override
        public int maxBatchBytes(String topic) {
            return Integer.MAX_VALUE;
        }

        @Override
        public void appendOnce(
                String topic,
                int partition,
                long producer,
                short epoch,
                List<Entry> records,
                Consumer<PublishOutcome> done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public TopicSpec spec(String topic) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int batchBytes(Entry record) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int partitionCount(String topic) {
            return 1;
        }

        @Override
        public int partitionOf(byte[] key, int partitions) {
            return 0;
        }

        @Override
        public Offsets recentOffsets(String topic, int partition) {
            return new Offsets(0, RECORDS, RECORDS, 0);
        }

        @Override
        public void poll(
                String topic, int partition, long offset, int maxBytes, Consumer<ReadResult> done) {
            if (offset < RECORDS) {
                read(topic, partition, offset, maxBytes, done);
            }
        }

        @Override
        public void append(
                String topic, int partition, List<Entry> records, Consumer<PublishOutcome> done) {}

        @Override
        public CompletableFuture<Optional<Long>> findOffsetByTime(
                String topic, int partition, long timeMs) {
            return ++searches == 1
                    ? CompletableFuture.failedFuture(new IllegalStateException("moved"))
                    : CompletableFuture.completedFuture(Optional.of(19L));
        }

        @Override
        public void onSubscribed(QueueConsumer subscribed) {}

        @Override
        public void onRejected(QueueConsumer rejected, MessagingError reason, String message) {
            throw new AssertionError(message);
        }

        @Override
        public void onDeliveryBatchEnd() {}

        @Override
        public void onCancelled(QueueConsumer cancelled, String reason) {
            assertThat(topicId).as(reason).isPositive();
        }

        @Override
        public void onAckTimeout(QueueConsumer late, long sequence, long timeoutMs) {}
    }
}
