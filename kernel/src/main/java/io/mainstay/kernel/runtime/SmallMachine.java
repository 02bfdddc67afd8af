package io.mainstay.kernel.runtime;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;
import io.mainstay.common.codec.Codec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Base class for a state machine whose whole state is written as a sequence of fields. It derives
/// the snapshot and the digest from [#write]. A later snapshot version may only append fields.
///
/// @param <C> the command type
/// @param <R> the reply type
public abstract class SmallMachine<C, R> implements StateMachine<C, R> {

    private static final int SNAPSHOT_VERSION = 1;
    private final MachineId id;
    private final Codec<C> commands;

    protected SmallMachine(MachineId id, Codec<C> commands) {
        this.id = id;
        this.commands = commands;
    }

    @Override
    public final MachineId id() {
        return id;
    }

    @Override
    public final C decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(commands, version, command);
    }

    /// Writes the whole state, in a deterministic order.
    ///
    /// @param endOfItem may be called between items, so that a large state needs no large buffer
    protected abstract void write(FieldWriter out, Runnable endOfItem);

    /// Replaces the state with one that [#write] wrote.
    protected abstract void read(FieldReader in);

    @Override
    public final void snapshot(SnapshotSink sink) {
        FieldWriter out = new FieldWriter(FieldWriter.TYPICAL_BYTES);
        write(out, () -> sink.writeIfFull(out));
        sink.write(out.take());
    }

    @Override
    public final void restore(int version, StoredInput section) {
        Check.that(
                version >= SNAPSHOT_VERSION && version <= snapshotVersion(),
                "%s snapshot has unsupported version %d",
                id(),
                version);
        read(new FieldReader(section));
    }

    @Override
    public int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public final long digest() {
        CRC32C crc = new CRC32C();
        snapshot(crc::update);
        return crc.getValue();
    }
}
