package io.mainstay.log.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.Bodies;
import io.mainstay.log.Batches;
import io.mainstay.log.api.RecordRoom;
import io.mainstay.log.api.StoredRecords;
import io.mainstay.log.command.BatchHeader;
import io.mainstay.log.command.LogCommand.TransactionEnd;
import io.mainstay.log.command.LogCommandCodec;
import io.mainstay.log.state.LogMachine;
import io.mainstay.log.view.BatchPlace;
import io.mainstay.log.view.PartitionView;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/// Batches that are read into their reader's memory are what the journal's checked read gives, whatever the disk does.
class PlacedBatchesTest {

    private static final long PARTITION = 7;
    private static final int BATCHES = 7;
    private static final int RECORDS = 15_000;
    private static final RecordRoom ENDLESS = ByteBuffer::allocateDirect;

    private final LogMachine machine = new LogMachine(BlockStore.NONE);
    private final Journal journal = new Journal();
    private PartitionView view;
    private List<BatchPlace> places;

    private static final class Journal implements Bodies {
        private final ByteBuffer all = ByteBuffer.allocate(3 << 20);
        private long flipped = -1;
        private boolean copies = true;
        private boolean hasOtherCopy = true;
        private int checkedReads;

        @Override
        public @Nullable ByteBuffer cached(long address, int bytes) {
            return null;
        }

        @Override
        public ByteBuffer read(long address, int bytes) throws IOException {
            checkedReads++;
            if (!hasOtherCopy) {
                throw new IOException("damaged");
            }
            return all.slice((int) address, bytes);
        }

        @Override
        public boolean copyUnchecked(long address, ByteBuffer target) {
            target.put(all.slice((int) address, copies ? target.remaining() : 10));
            if (flipped >= address && flipped < address + target.limit()) {
                int at = (int) (flipped - address);
                target.put(at, (byte) (target.get(at) ^ 1));
            }
            return copies;
        }
    }

    @BeforeEach
    void aPartitionOfTwoLeaders() {
        apply(LogCommandCodec.open(PARTITION));
        for (int i = 0; i < BATCHES; i++) {
            ByteBuffer batch = Batches.plain(RECORDS, i);
            apply(LogCommandCodec.append(PARTITION, i < 3 ? 1 : 2, TransactionEnd.NONE, batch));
        }
        machine.publish(1);
        view = Objects.requireNonNull(machine.partition(PARTITION));
        places = view.batches(0, view.end(), Integer.MAX_VALUE);
        assertThat(places).hasSize(BATCHES);
    }

    private void apply(ByteBuffer command) {
        long address = journal.all.position();
        journal.all.put(command.duplicate());
        machine.apply(1, 1_000, machine.decode(LogCommandCodec.LEVEL, command, address));
    }

    private void assertFirst(int count, @Nullable StoredRecords read) {
        List<ByteBuffer> bodies =
                places.stream()
                        .limit(count)
                        .map(place -> journal.all.slice((int) place.address(), place.bytes()))
                        .toList();
        assertThat(read).isNotNull();
        assertThat(read.copy()).isEqualTo(StoredBatches.of(view, places, bodies).copy());
        assertThat(read.next()).isEqualTo((long) count * RECORDS);
    }

    @Test
    void theyHaveTheirOffsetsAndEpochs() throws IOException {
        assertFirst(BATCHES, PlacedBatches.read(view, places, journal, ENDLESS));
        assertThat(journal.checkedReads).isZero();
    }

    @Test
    void theFirstOnesComeWhereRoomIsShort() throws IOException {
        int[] pieces = {1};
        RecordRoom one = bytes -> pieces[0]-- > 0 ? ByteBuffer.allocate(bytes) : null;
        assertFirst(3, PlacedBatches.read(view, places, journal, one));
        assertThat(PlacedBatches.read(view, places, journal, RecordRoom.NONE)).isNull();
    }

    @Test
    void noFlippedBitIsHandedOut() throws IOException {
        BatchPlace place = places.get(4);
        for (int at = 0; at <= BatchHeader.BYTES; at++) {
            journal.flipped = place.address() + (at < BatchHeader.BYTES ? at : place.bytes() - 1);
            assertFirst(BATCHES, PlacedBatches.read(view, places, journal, ENDLESS));
        }
        journal.hasOtherCopy = false;
        assertThatThrownBy(() -> PlacedBatches.read(view, places, journal, ENDLESS))
                .hasMessage("damaged");
    }

    @Test
    void whatCannotBeCopiedAloneIsReadWithItsRecord() throws IOException {
        journal.copies = false;
        assertFirst(BATCHES, PlacedBatches.read(view, places, journal, ENDLESS));
    }
}
