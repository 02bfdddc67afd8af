package io.mainstay.kernel.directory;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;

import java.nio.ByteBuffer;
import java.util.TreeMap;

/// A test state machine that records the last offset of each value.
final class ValueOffsetsMachine implements StateMachine<Long, Long> {

    final TreeMap<Long, Long> offsets = new TreeMap<>();

    @Override
    public MachineId id() {
        return MachineId.PROBE;
    }

    @Override
    public Long decode(int version, ByteBuffer command) {
        return command.getLong();
    }

    @Override
    public Applied<Long> apply(long offset, long timeMs, Long command) {
        offsets.put(command, offset);
        return Applied.of(offset);
    }

    @Override
    public void publish(long appliedOffset) {
        // The test reads the map on the same thread.
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        ByteBuffer all = ByteBuffer.allocate(offsets.size() * 2 * Long.BYTES);
        offsets.forEach((value, offset) -> all.putLong(value).putLong(offset));
        sink.write(all.flip());
    }

    @Override
    public void restore(int version, StoredInput section) {
        offsets.clear();
        while (section.hasRemaining()) {
            offsets.put(section.getLong(), section.getLong());
        }
    }

    @Override
    public int snapshotVersion() {
        return 1;
    }

    @Override
    public long digest() {
        return offsets.hashCode();
    }
}
