package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.TestBatches;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.command.PartitionCommand.SequenceCheck;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.view.PartitionView;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

/// Checks overtaken batches and markers of a producer whose epoch does not change.
class OvertakenAppendGuardTest {

    private static final long PARTITION = 1;
    private static final long PRODUCER = 9;

    private final PartitionsMachine machine = new PartitionsMachine(BlockStore.NONE);
    private long address;

    @BeforeEach
    void open() {
        apply(PartitionCommandCodec.open(PARTITION));
    }

    private Result<AppendedBatch> apply(ByteBuffer command) {
        address += 1_000;
        Result<AppendedBatch> outcome =
                machine.apply(0, 1, machine.decode(FormatLevel.V0_5, command, address)).reply();
        machine.publish(0);
        return outcome;
    }

    private Result<AppendedBatch> append(long transaction, TransactionEnd end, ByteBuffer batch) {
        return apply(
                PartitionCommandCodec.checked(
                        PartitionCommandCodec.append(PARTITION, 1, end, batch),
                        transaction,
                        SequenceCheck.STRICT));
    }

    private Result<AppendedBatch> record(long transaction, int sequence) {
        return append(
                transaction, TransactionEnd.NONE, TestBatches.transactional(1, PRODUCER, sequence));
    }

    private static AppendError reason(Result<AppendedBatch> outcome) {
        return AppendError.of(((Result.Rejected<AppendedBatch>) outcome).reason());
    }

    private PartitionView view() {
        return machine.partition(PARTITION);
    }

    @Test
    void aRepeatedMarkerDoesNotEndTheNextTransaction() {
        record(1, 0);
        append(1, TransactionEnd.COMMIT, TestBatches.marker(PRODUCER));
        record(2, 1);

        assertThat(append(1, TransactionEnd.COMMIT, TestBatches.marker(PRODUCER)))
                .matches(result -> result instanceof Result.Applied(AppendedBatch.Duplicate _));

        assertThat(view().stableEnd()).isEqualTo(2);
        assertThat(view().end()).isEqualTo(3);
    }

    @Test
    void recordAfterItsMarkerOpensNoTransaction() {
        record(1, 0);
        append(1, TransactionEnd.ABORT, TestBatches.marker(PRODUCER));

        assertThat(reason(record(1, 1))).isEqualTo(AppendError.CONCURRENT_TRANSACTION);

        assertThat(view().stableEnd()).isEqualTo(view().end());
    }

    @Test
    void aPlainBatchInsideATransactionIsRejected() {
        record(1, 0);

        assertThat(
                        reason(
                                append(
                                        0,
                                        TransactionEnd.NONE,
                                        TestBatches.idempotent(1, PRODUCER, 0, 1))))
                .isEqualTo(AppendError.OUTSIDE_TRANSACTION);
    }

    @Test
    void anUnknownProducerStartsAtZero() {
        assertThat(reason(record(1, 1))).isEqualTo(AppendError.NOT_FIRST_BATCH);
        assertThat(record(1, 0))
                .matches(result -> result instanceof Result.Applied(AppendedBatch.Stored _));
    }

    @Test
    void afterARestoreAProducerSkipsSequenceNumbersOnce() {
        for (int sequence = 0; sequence < 5; sequence++) {
            idempotent(sequence, SequenceCheck.STRICT);
        }
        apply(PartitionCommandCodec.allowSequenceGaps());

        assertThat(idempotent(0, SequenceCheck.STRICT))
                .matches(result -> result instanceof Result.Applied(AppendedBatch.Duplicate _));
        assertThat(reason(idempotent(20, SequenceCheck.STRICT)))
                .isEqualTo(AppendError.NOT_FIRST_BATCH);
        idempotent(20, SequenceCheck.ANY_START);
        assertThat(reason(idempotent(22, SequenceCheck.ANY_START)))
                .isEqualTo(AppendError.SEQUENCE_GAP);
        idempotent(21, SequenceCheck.STRICT);
        assertThat(view().end()).isEqualTo(7);
    }

    private Result<AppendedBatch> idempotent(int sequence, SequenceCheck check) {
        ByteBuffer batch = TestBatches.idempotent(1, PRODUCER, 0, sequence);
        return apply(
                PartitionCommandCodec.checked(
                        PartitionCommandCodec.append(PARTITION, 1, TransactionEnd.NONE, batch),
                        0,
                        check));
    }
}
