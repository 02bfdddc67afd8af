package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.topics.TestBatches;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.AppendedBatch.Duplicate;
import io.mainstay.topics.api.AppendedBatch.Stored;
import io.mainstay.topics.command.PartitionCommand.SequenceCheck;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.view.AbortedTransactionEntry;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Checks the effect of each command on a partition.
class PartitionsMachineTest {

    private static final long PARTITION = 7;
    private static final int LEVEL = PartitionCommandCodec.LEVEL;

    private final InMemoryBlockStore blockStore = new InMemoryBlockStore();
    private final PartitionsMachine machine = new PartitionsMachine(blockStore);
    private long address;
    private long offset;

    @BeforeEach
    void openPartition() {
        apply(PartitionCommandCodec.open(PARTITION));
    }

    private Result<AppendedBatch> apply(ByteBuffer command) {
        Result<AppendedBatch> outcome =
                machine.apply(++offset, 1_000, machine.decode(LEVEL, command, address)).reply();
        address += command.remaining();
        machine.publish(offset);
        return outcome;
    }

    private Result<AppendedBatch> append(ByteBuffer batch) {
        return append(batch, 1, TransactionEnd.NONE);
    }

    private Result<AppendedBatch> append(ByteBuffer batch, int epoch, TransactionEnd end) {
        return apply(PartitionCommandCodec.append(PARTITION, epoch, end, batch));
    }

    private PartitionView view() {
        return Objects.requireNonNull(machine.partition(PARTITION));
    }

    @Test
    void recordsGetTheNextOffsets() {
        assertThat(append(TestBatches.plain(3, 10)))
                .isEqualTo(new Result.Applied<>(new Stored(0, 0)));
        assertThat(append(TestBatches.plain(1, 20)))
                .isEqualTo(new Result.Applied<>(new Stored(3, 0)));

        assertThat(view().end()).isEqualTo(4);
        BatchLocation second = view().batches(3, 4, 1 << 20).getFirst();
        assertThat(second.baseOffset()).isEqualTo(3);
        assertThat(view().batches(2, 4, 1))
                .extracting(BatchLocation::baseOffset)
                .containsExactly(0L);
    }

    @Test
    void duplicateBatchIsStoredOnce() {
        append(TestBatches.idempotent(2, 5, 0, 0));
        append(TestBatches.idempotent(3, 5, 0, 2));

        assertThat(append(TestBatches.idempotent(2, 5, 0, 0)))
                .isEqualTo(new Result.Applied<>(new Duplicate(0, 0)));
        assertThat(append(TestBatches.idempotent(3, 5, 0, 2)))
                .isEqualTo(new Result.Applied<>(new Duplicate(2, 0)));
        assertThat(view().end()).isEqualTo(5);
    }

    @Test
    void sequenceGapIsDetected() {
        append(TestBatches.idempotent(2, 5, 0, 0));

        assertThat(reason(append(TestBatches.idempotent(1, 5, 0, 3))))
                .isEqualTo(AppendError.SEQUENCE_GAP);
        assertThat(append(TestBatches.idempotent(1, 5, 0, 2)))
                .isEqualTo(new Result.Applied<>(new Stored(2, 0)));
    }

    @Test
    void newerProducerEpochFencesTheOlderOne() {
        append(TestBatches.idempotent(2, 5, 0, 0));

        assertThat(append(TestBatches.idempotent(1, 5, 1, 0)))
                .isEqualTo(new Result.Applied<>(new Stored(2, 0)));
        assertThat(reason(append(TestBatches.idempotent(1, 5, 0, 2))))
                .isEqualTo(AppendError.PRODUCER_FENCED);
    }

    @Test
    void sequenceNumbersWrapAround() {
        append(TestBatches.idempotent(1, 5, 0, Integer.MAX_VALUE - 1));

        assertThat(append(TestBatches.idempotent(3, 5, 0, Integer.MAX_VALUE)))
                .isEqualTo(new Result.Applied<>(new Stored(1, 0)));
        assertThat(append(TestBatches.idempotent(1, 5, 0, 2)))
                .isEqualTo(new Result.Applied<>(new Stored(4, 0)));
    }

    private static AppendError reason(Result<AppendedBatch> outcome) {
        return AppendError.of(((Rejected<AppendedBatch>) outcome).reason());
    }

    @Test
    void readCommittedStopsAtAnOpenTransaction() {
        append(TestBatches.plain(1, 10));
        append(TestBatches.transactional(2, 5, 0));
        append(TestBatches.plain(1, 10));
        assertThat(view().stableEnd()).isEqualTo(1);

        append(TestBatches.marker(5), 1, TransactionEnd.ABORT);

        assertThat(view().stableEnd()).isEqualTo(5);
        assertThat(view().aborted()).containsExactly(new AbortedTransactionEntry(5, 1, 4));
        assertThat(view().abortedBetween(0, 2)).hasSize(1);
    }

    @Test
    void oldRecordsAreTruncated() {
        for (int i = 0; i < 10; i++) {
            append(TestBatches.plain(1, i * 100));
        }

        assertThat(view().startAfterRetention(500, -1)).isEqualTo(5);
        assertThat(view().startAfterRetention(Long.MIN_VALUE, 3 * 81)).isEqualTo(7);
        apply(PartitionCommandCodec.truncate(PARTITION, 5));

        assertThat(view().start()).isEqualTo(5);
        assertThat(view().bytes()).isEqualTo(5 * 81);
        apply(PartitionCommandCodec.truncate(PARTITION, Long.MAX_VALUE));
        assertThat(view().start()).isEqualTo(10);
        assertThat(machine.livePayloadBytes()).isZero();
        assertThat(append(TestBatches.plain(1, 0)))
                .isEqualTo(new Result.Applied<>(new Stored(10, 10)));
    }

    @Test
    void timestampsAndEpochsAreFound() {
        append(TestBatches.plain(1, 100), 2, TransactionEnd.NONE);
        append(TestBatches.plain(1, 300), 2, TransactionEnd.NONE);
        append(TestBatches.plain(1, 200), 5, TransactionEnd.NONE);

        assertThat(Objects.requireNonNull(view().firstBatchSince(150)).baseOffset()).isEqualTo(1);
        assertThat(view().firstBatchSince(301)).isNull();
        assertThat(Objects.requireNonNull(view().batchWithMaxTimestamp()).baseOffset())
                .isEqualTo(1);
        assertThat(view().epochOf(1)).isEqualTo(2);
        assertThat(view().epochOf(2)).isEqualTo(5);
        assertThat(view().endOfEpoch(4, 5)).containsExactly(2, 2);
        assertThat(view().endOfEpoch(5, 5)).containsExactly(5, 3);
        assertThat(view().endOfEpoch(1, 5)).containsExactly(1, 0);
        assertThat(view().endOfEpoch(6, 7)).containsExactly(5, 3);
        assertThat(view().endOfEpoch(7, 7)).containsExactly(7, 3);
        assertThat(view().endOfEpoch(8, 7)).containsExactly(-1, -1);
        assertThat(view().endOfEpoch(-1, 7)).containsExactly(-1, -1);
    }

    @Test
    void anEpochWithoutRecordsEndsWhereTheNextOneStarts() {
        assertThat(view().endOfEpoch(3, 3)).containsExactly(3, 0);
        assertThat(view().endOfEpoch(3, 4)).containsExactly(3, 0);
        append(TestBatches.plain(2, 100), 4, TransactionEnd.NONE);
        assertThat(view().endOfEpoch(3, 4)).containsExactly(3, 0);
        assertThat(view().endOfEpoch(4, 4)).containsExactly(4, 2);
    }

    @Test
    void longPartitionIsReadableFromStoredBlocksAndAfterRestore() {
        int batches = 5_000;
        for (int i = 0; i < batches; i++) {
            append(TestBatches.plain(2, i));
        }
        apply(PartitionCommandCodec.truncate(PARTITION, 3_001));
        assertThat(blockStore.blocks).isNotEmpty();

        PartitionsMachine other = new PartitionsMachine(blockStore);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.snapshot(
                bytes -> {
                    byte[] copy = new byte[bytes.remaining()];
                    bytes.get(copy);
                    snapshot.writeBytes(copy);
                });
        other.restore(machine.writtenVersion(), ByteBuffer.wrap(snapshot.toByteArray()));
        other.publish(offset);

        assertThat(other.digest()).isEqualTo(machine.digest());
        for (PartitionsMachine one : List.of(machine, other)) {
            PartitionView view = Objects.requireNonNull(one.partition(PARTITION));
            for (long at = view.start(); at < view.end(); at += 7) {
                BatchLocation location = view.batches(at, view.end(), 1).getFirst();
                assertThat(location.baseOffset()).isEqualTo(at / 2 * 2);
                assertThat(location.maxTimestampMs()).isEqualTo(at / 2);
            }
            List<Long> named = new ArrayList<>();
            one.forEachPayload(0, Long.MAX_VALUE, (payload, bytes) -> named.add(payload));
            assertThat(named).hasSize(batches - 1_500).isSorted();
            assertThat(one.payloadsNeededFrom()).isEqualTo(named.getFirst());
        }
    }

    @Test
    void deletedPartitionRejectsAppends() {
        append(TestBatches.plain(1, 0));
        apply(PartitionCommandCodec.delete(PARTITION));

        assertThat(machine.partition(PARTITION)).isNull();
        assertThat(reason(append(TestBatches.plain(1, 0)))).isEqualTo(AppendError.NO_PARTITION);
    }

    @Test
    void withoutMemoryOnlyKnownProducersAppend() {
        append(TestBatches.idempotent(1, 5, 0, 0));
        long bytes = machine.producerBytes();

        assertThat(reason(appendIfKnown(6, 0))).isEqualTo(AppendError.TOO_MANY_PRODUCERS);
        assertThat(appendIfKnown(5, 0)).isEqualTo(new Result.Applied<>(new Duplicate(0, 0)));
        assertThat(appendIfKnown(5, 1)).isEqualTo(new Result.Applied<>(new Stored(1, 0)));
        assertThat(machine.producerBytes()).isPositive().isEqualTo(bytes);
    }

    private Result<AppendedBatch> appendIfKnown(int producer, int sequence) {
        ByteBuffer append =
                PartitionCommandCodec.append(
                        PARTITION,
                        1,
                        TransactionEnd.NONE,
                        TestBatches.idempotent(1, producer, 0, sequence));
        return apply(PartitionCommandCodec.checked(append, 0, SequenceCheck.KNOWN_PRODUCER));
    }

    @Test
    void idleProducersExpireUnlessTheirTransactionIsOpen() {
        append(TestBatches.idempotent(1, 5, 0, 0));
        append(TestBatches.transactional(1, 6, 0));

        apply(PartitionCommandCodec.expireProducers(1));
        assertThat(machine.producers(PARTITION)).hasSize(2);
        assertThat(machine.producersIdleSinceMs()).isEqualTo(1_000);

        apply(PartitionCommandCodec.expireProducers(0));
        assertThat(machine.producers(PARTITION))
                .extracting(active -> active.producer().id())
                .containsExactly(6L);
        assertThat(machine.producerBytes()).isEqualTo(ProducerState.HEAP_BYTES);

        apply(PartitionCommandCodec.delete(PARTITION));
        assertThat(machine.producerBytes()).isZero();
    }
}
