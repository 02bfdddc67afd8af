package io.mainstay.kernel.runtime;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;

/// Base class for a state machine that holds a small table of named values. Readers get a new list
/// after each change, and a snapshot contains all values.
///
/// @param <V> the immutable value type
/// @param <C> the command type
/// @param <R> the outcome of a command
public abstract class TableMachine<V, C, R> extends SmallMachine<C, R> {

    private final TreeMap<String, V> values = new TreeMap<>();
    private final FieldCodec<V> valueCodec;
    private boolean changed;
    private volatile List<V> view = List.of();

    protected TableMachine(MachineId id, Codec<C> commands, FieldCodec<V> valueCodec) {
        super(id, commands);
        Check.that(!valueCodec.isOpenEnded(), "the values of %s have an appended field", id);
        this.valueCodec = valueCodec;
    }

    /// Returns all values, sorted by name. Any thread.
    public final List<V> all() {
        return view;
    }

    protected abstract String nameOf(V value);

    protected final @Nullable V find(String name) {
        return values.get(name);
    }

    /// Returns a copy of the values, with the changes that are not published yet.
    protected final List<V> applied() {
        return List.copyOf(values.values());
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
    protected final void write(FieldWriter out, Runnable endOfItem) {
        for (V value : values.values()) {
            valueCodec.write(out, value);
            endOfItem.run();
        }
    }

    @Override
    protected final void read(FieldReader in) {
        values.clear();
        while (in.hasMore()) {
            V value = valueCodec.read(in);
            values.put(nameOf(value), value);
        }
        changed = true;
    }
}
