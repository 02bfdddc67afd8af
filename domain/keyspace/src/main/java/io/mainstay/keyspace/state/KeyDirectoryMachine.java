package io.mainstay.keyspace.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.PlacementUpdate;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Stores the [NamespacePlacement]s. The reply says whether an update was applied. Rows are never
/// removed, because epochs must not restart.
public final class KeyDirectoryMachine extends SmallMachine<PlacementUpdate, Boolean> {
    private static final FieldCodec<NamespacePlacement> ROW =
            FieldCodec.of(NamespacePlacement.class);

    private final SortedMap<String, NamespacePlacement> rows = new TreeMap<>();
    private boolean hasChanged;
    private volatile SortedMap<String, NamespacePlacement> view = Collections.emptySortedMap();
    private volatile Runnable observer = () -> {};

    public KeyDirectoryMachine() {
        super(MachineId.KEY_DIRECTORY, PlacementUpdate.CODEC);
    }

    /// Returns the published rows. Any thread.
    public SortedMap<String, NamespacePlacement> view() {
        return view;
    }

    /// Sets the callback that runs on the apply thread when the [#view] has changed.
    public void observe(Runnable newObserver) {
        observer = newObserver;
    }

    @Override
    public Applied<Boolean> apply(long offset, long timeMs, PlacementUpdate update) {
        NamespacePlacement old = rows.get(update.placement().namespace());
        boolean isExpected = update.expectedVersion() == (old == null ? 0 : old.version());
        if (isExpected) {
            rows.put(update.placement().namespace(), update.placement());
            hasChanged = true;
        }
        return Applied.of(isExpected);
    }

    @Override
    public void publish(long appliedOffset) {
        if (hasChanged) {
            hasChanged = false;
            view = Collections.unmodifiableSortedMap(new TreeMap<>(rows));
            observer.run();
        }
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        ROW.writeAll(out, rows.values());
    }

    @Override
    protected void read(FieldReader in) {
        rows.clear();
        ROW.readAll(in).forEach(row -> rows.put(row.namespace(), row));
        hasChanged = true;
    }
}
