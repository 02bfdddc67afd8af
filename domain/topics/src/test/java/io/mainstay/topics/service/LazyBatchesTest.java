package io.mainstay.topics.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.journal.UncheckedRange;
import io.mainstay.topics.TestBatches;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Checks that lazily read batches equal the journal's verified read, under any disk fault.
class LazyBatchesTest {

    private static final long PARTITION = 7;
    private static final int BATCHES = 7;
    private static final int RECORDS = 15_000;

    private final PartitionsMachine machine = new PartitionsMachine(BlockStore.NONE);
    private final Journal journal = new Journal();
    private PartitionView view;
    private List<BatchLocation> locations;

    private static final class Journal implements PayloadStore {
        private final ByteBuffer all = ByteBuffer.allocate(3 << 20);
        private long flipped = -1;
        private boolean copySucceeds = true;
        private boolean hasOtherReplica = true;
        private boolean inMemory = true;
        private int checkedReads;
        private int reads;

        @Override
        public @Nullable ByteBuffer cached(long address, int bytes) {
            return null;
        }

        @Override
        public ByteBuffer read(long address, int bytes) throws IOException {
            checkedReads++;
            if (!hasOtherReplica) {
                throw new IOException("damaged");
            }
            return all.slice((int) address, bytes);
        }

        @Override
        public UncheckedRange unchecked(long address, int bytes) {
            return new UncheckedRange() {
                @Override
                public boolean isInMemory() {
                    return inMemory;
                }

                @Override
                public boolean copyTo(ByteBuffer target) {
                    return copy(address, target);
                }
            };
        }

        private boolean copy(long address, ByteBuffer target) {
            reads++;
            target.put(all.slice((int) address, copySucceeds ? target.remaining() : 10));
            if (flipped >= address && flipped < address + target.limit()) {
                int at = (int) (flipped - address);
                target.put(at, (byte) (target.get(at) ^ 1));
            }
            return copySucceeds;
        }
    }

    @BeforeEach
    void createPartitionWithTwoLeaderEpochs() {
        apply(PartitionCommandCodec.open(PARTITION));
        for (int i = 0; i < BATCHES; i++) {
            ByteBuffer batch = TestBatches.plain(RECORDS, i);
            apply(
                    PartitionCommandCodec.append(
                            PARTITION, i < 3 ? 1 : 2, TransactionEnd.NONE, batch));
        }
        machine.publish(1);
        view = Objects.requireNonNull(machine.partition(PARTITION));
        locations = view.batches(0, view.end(), Integer.MAX_VALUE);
        assertThat(locations).hasSize(BATCHES);
    }

    private void apply(ByteBuffer command) {
        long address = journal.all.position();
        journal.all.put(command.duplicate());
        machine.apply(1, 1_000, machine.decode(PartitionCommandCodec.LEVEL, command, address));
    }

    private StoredRecords read(int from) throws IOException {
        return LazyBatches.read(
                view, locations.subList(from, BATCHES), journal, ByteBuffer.allocate(1 << 20));
    }

    /// Copies the records as a client receives them, through a reused buffer.
    private static ByteBuffer sent(StoredRecords records) {
        byte[] used = new byte[records.bytes()];
        Arrays.fill(used, (byte) 0x5A);
        ByteBuffer sent = ByteBuffer.wrap(used);
        records.pieces().forEach(piece -> piece.copyTo(sent));
        assertThat(sent.hasRemaining()).isFalse();
        return sent.flip();
    }

    /// Asserts that Kafka's own reader finds these batches, and that only zeros follow the header
    /// of the next one.
    private void assertBatches(int from, int to, ByteBuffer sent) {
        List<BatchLocation> wanted = locations.subList(from, to);
        List<ByteBuffer> payloads =
                wanted.stream()
                        .map(
                                location ->
                                        journal.all.slice(
                                                (int) location.address(), location.bytes()))
                        .toList();
        ByteBuffer whole = StoredBatches.of(view, wanted, payloads).copy();
        assertThat(MemoryRecords.readableRecords(sent).batches()).hasSize(to - from);
        assertThat(sent.slice(0, whole.remaining())).isEqualTo(whole);
        int rest = Math.max(0, sent.remaining() - whole.remaining() - BatchHeader.CRC_AT);
        assertThat(sent.slice(sent.remaining() - rest, rest)).isEqualTo(ByteBuffer.allocate(rest));
    }

    @Test
    void allButTheFirstAreReadWhenTheyAreSent() throws IOException {
        StoredRecords records = read(0);
        assertThat(journal.reads).isOne();
        assertThat(records.nextOffset()).isEqualTo((long) BATCHES * RECORDS);
        assertBatches(0, BATCHES, sent(records));
        assertThat(journal.reads).isEqualTo(BATCHES);
        assertThat(journal.checkedReads).isZero();
        assertBatches(0, BATCHES, records.copy());
    }

    @Test
    void uncachedBatchesAreLoadedIntoThePageCacheFirst() throws IOException {
        journal.inMemory = false;
        journal.flipped = locations.get(4).address() + BatchHeader.BYTES;
        StoredRecords records = read(0);
        assertThat(journal.reads).isEqualTo(BATCHES);
        assertBatches(0, BATCHES, sent(records));
        assertThat(journal.checkedReads).isOne();
    }

    @Test
    void readAheadLoadsOnlyUncachedBatchesAndLimitsItsBacklog() {
        List<Runnable> tasks = new ArrayList<>();
        ReadAhead readAhead = new ReadAhead(tasks::add, () -> ByteBuffer.allocate(1 << 20));
        int twoBatches = locations.get(2).bytes() + locations.get(3).bytes();
        for (int i = 0; i < 100; i++) {
            readAhead.request(view, journal, locations.get(2).baseOffset(), twoBatches);
        }
        assertThat(tasks).hasSize(ReadAhead.MAX_PENDING);
        tasks.getFirst().run();
        assertThat(journal.reads).isZero();

        journal.inMemory = false;
        tasks.getLast().run();
        assertThat(journal.reads).isEqualTo(2);

        readAhead.request(view, journal, view.end(), twoBatches);
        readAhead.request(view, journal, 0, twoBatches);
        assertThat(tasks).hasSize(ReadAhead.MAX_PENDING + 1);
    }

    @Test
    void corruptBytesAreNeverSent() throws IOException {
        BatchLocation location = locations.get(4);
        for (int at = BatchHeader.MAGIC_AT; at <= BatchHeader.BYTES; at++) {
            journal.flipped =
                    location.address() + (at < BatchHeader.BYTES ? at : location.bytes() - 1);
            assertBatches(0, 4, sent(read(0)));
            assertBatches(4, BATCHES, sent(read(4)));
        }
        journal.hasOtherReplica = false;
        assertThatThrownBy(() -> read(4)).hasMessage("damaged");
    }

    @Test
    void unreadableBatchDoesNotHideTheBatchesBeforeIt() throws IOException {
        journal.inMemory = false;
        journal.hasOtherReplica = false;
        journal.flipped = locations.get(4).address() + BatchHeader.BYTES;
        StoredRecords records = read(0);
        assertThat(records.nextOffset()).isEqualTo(locations.get(4).baseOffset());
        assertBatches(0, 4, sent(records));
        assertThatThrownBy(() -> read(4)).hasMessage("damaged");
        assertBatches(5, BATCHES, sent(read(5)));
    }

    @Test
    void batchDeletedBeforeSendingTruncatesTheResponse() throws IOException {
        StoredRecords records = read(0);
        journal.copySucceeds = false;
        assertBatches(0, 1, sent(records));
        assertBatches(1, 2, sent(read(1)));
    }
}
