package io.mainstay.topics.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.StateMachine;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Base class for state machines whose state is small enough to be snapshotted in a single buffer.
abstract class SmallSnapshotMachine<C, R> implements StateMachine<C, R> {

    private static final int SNAPSHOT_VERSION = 1;
    private static final int INITIAL_BUFFER_BYTES = 256;

    /// Writes the whole state, in a deterministic order.
    abstract void write(FieldWriter out);

    /// Replaces the state with one that [#write] wrote.
    abstract void read(FieldReader in);

    private ByteBuffer bytes() {
        FieldWriter out = new FieldWriter(INITIAL_BUFFER_BYTES);
        write(out);
        return out.finish();
    }

    @Override
    public final void snapshot(SnapshotSink sink) {
        sink.write(bytes());
    }

    @Override
    public final void restore(int version, ByteBuffer section) {
        Check.that(
                version == SNAPSHOT_VERSION,
                "Unsupported snapshot of %s: version %d",
                id(),
                version);
        read(new FieldReader(section));
    }

    @Override
    public final int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public final long digest() {
        CRC32C crc = new CRC32C();
        crc.update(bytes());
        return crc.getValue();
    }
}
