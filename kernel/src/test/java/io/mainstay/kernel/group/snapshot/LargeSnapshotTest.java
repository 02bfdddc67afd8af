package io.mainstay.kernel.group.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.platform.Disk;
import io.mainstay.platform.real.RealPlatform;

import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// With `--long`, the state is larger than a buffer can be, and than the heap.
class LargeSnapshotTest {

    private static final int PART_BYTES = 1 << 20;
    private static final int PARTS = Boolean.getBoolean("mainstay.long") ? 2100 : 3;

    @Test
    void stateIsWrittenTransferredAndRestored(@TempDir Path directory) throws IOException {
        Disk disk = RealPlatform.at(directory).disk();
        OffsetAndEpoch id = new OffsetAndEpoch(7, 1);
        SnapshotStore leader = new SnapshotStore(disk, 1, false);
        PartsMachine source = new PartsMachine();
        StateMachineSet machines = new StateMachineSet(List.of(source));
        source.parts = PARTS;
        long bytes = leader.writeState(id, 5, 6, machines::snapshot);
        leader.writer(id).freeze();

        SnapshotStore follower = new SnapshotStore(disk, 2, false);
        RawSnapshotReader reader = leader.reader(id).orElseThrow();
        try (RawSnapshotWriter receiver = follower.receiver(id)) {
            while (receiver.sizeInBytes() < reader.sizeInBytes()) {
                receiver.append(
                        (UnalignedMemoryRecords) reader.slice(receiver.sizeInBytes(), PART_BYTES));
            }
            receiver.freeze();
        }

        PartsMachine target = new PartsMachine();
        assertThat(follower.readState(id, new StateMachineSet(List.of(target))::restore))
                .isEqualTo(new SnapshotStore.State(5, 6, bytes));
        assertThat(target.parts).isEqualTo(PARTS);
    }

    @Test
    void aSectionAboveTwoGibibytesHasALongLength() {
        PartsMachine machine = new PartsMachine();
        StateMachineSet machines = new StateMachineSet(List.of(machine));
        machine.parts = 4096;
        List<ByteBuffer> written = new ArrayList<>();
        machines.snapshot(written::add);
        assertThat(HexFormat.of().formatHex(written.getFirst().array()))
                .isEqualTo("7f01ffffffff0000000100000000");
    }

    private static final class PartsMachine implements StateMachine<Long, Long> {
        long parts;

        @Override
        public void snapshot(SnapshotSink sink) {
            ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
            for (long i = 0; i < parts; i++) {
                sink.write(part.clear().putLong(0, i));
            }
        }

        @Override
        public void restore(int version, StoredInput section) {
            for (parts = 0; section.hasRemaining(); parts++) {
                assertThat(section.split(PART_BYTES).getLong()).isEqualTo(parts);
            }
        }

        @Override
        public MachineId id() {
            return MachineId.PROBE;
        }

        @Override
        public Long decode(int version, ByteBuffer command) {
            return 0L;
        }

        @Override
        public Applied<Long> apply(long offset, long timeMs, Long command) {
            return Applied.of(command);
        }

        @Override
        public void publish(long appliedOffset) {}

        @Override
        public int snapshotVersion() {
            return 1;
        }

        @Override
        public long digest() {
            return parts;
        }
    }
}
