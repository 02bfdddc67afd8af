package io.mainstay.transactions.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.StateMachine;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Base class for a state machine that holds a small table of named values. Readers get a new list
/// after each change, and a snapshot contains all values.
///
/// @param <V> the immutable value type
/// @param <C> the command type
/// @param <R> the outcome of a command
public abstract class TableMachine<V, C, R> implements StateMachine<C, R> {

    private static final int SNAPSHOT_VERSION = 1;
    private static final int CHUNK_BYTES = 64 << 10;

    private final TreeMap<String, V> values = new TreeMap<>();
    private boolean changed;
    private volatile List<V> view = List.of();

    /// Returns all values, sorted by name. Any thread.
    public final List<V> all() {
        return view;
    }

    protected abstract String nameOf(V value);

    protected abstract void write(FieldWriter out, V value);

    protected abstract V read(FieldReader in);

    protected final @Nullable V find(String name) {
        return values.get(name);
    }

    protected final int size() {
        return values.size();
    }

    protected final void put(V value) {
        values.put(nameOf(value), value);
        changed = true;
    }

    /// Returns whether the value existed.
    protected final boolean remove(String name) {
        boolean existed = values.remove(name) != null;
        changed |= existed;
        return existed;
    }

    @Override
    public void publish(long appliedOffset) {
        if (changed) {
            view = List.copyOf(values.values());
            changed = false;
        }
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        FieldWriter out = new FieldWriter(CHUNK_BYTES);
        for (V value : values.values()) {
            write(out, value);
            if (out.bytesWritten() >= CHUNK_BYTES) {
                sink.write(out.take());
            }
        }
        sink.write(out.take());
    }

    @Override
    public void restore(int version, ByteBuffer section) {
        Check.that(
                version == SNAPSHOT_VERSION,
                "%s snapshot has unsupported version %d",
                id(),
                version);
        values.clear();
        FieldReader in = new FieldReader(section);
        while (in.hasMore()) {
            V value = read(in);
            values.put(nameOf(value), value);
        }
        changed = true;
    }

    @Override
    public int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        snapshot(crc::update);
        return crc.getValue();
    }
}
