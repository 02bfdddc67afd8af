package io.mainstay.transactions.lock.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.transactions.api.RowLocks.LockOutcome;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Granted;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Locked;
import io.mainstay.transactions.lock.command.RowLockCommand;
import io.mainstay.transactions.lock.command.RowLockCommand.Acquire;
import io.mainstay.transactions.lock.command.RowLockCommand.Release;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/// Stores the row locks of global transactions, for the databases that map to one raft group. Each
/// row has at most one owner.
public final class RowLockMachine implements StateMachine<RowLockCommand, LockOutcome> {

    private static final int SNAPSHOT_VERSION = 1;

    /// Includes the entry of a transaction that has only this row.
    private static final int ROW_BYTES = 440;

    /// A row of a database.
    public record Row(String database, String name) implements Comparable<Row> {

        @Override
        public int compareTo(Row other) {
            int order = database.compareTo(other.database);
            return order != 0 ? order : name.compareTo(other.name);
        }
    }

    private final TreeMap<Row, String> owners = new TreeMap<>();
    private final TreeMap<String, TreeSet<Row>> byOwner = new TreeMap<>();

    /// Rows whose changes are not published yet.
    private final List<Row> changed = new ArrayList<>();

    private volatile Map<Row, String> view = new ConcurrentHashMap<>();
    private boolean restored;

    /// Written by the apply thread only.
    private final AtomicLong nameChars = new AtomicLong();

    /// Estimates the heap of row locks from their number and [#nameChars].
    public static long heapBytes(long rows, long chars) {
        return rows * ROW_BYTES + chars * Character.BYTES;
    }

    /// Returns the total length of the locked rows' names. Any thread.
    public long nameChars() {
        return nameChars.get();
    }

    /// Returns the gid that has locked a row, from the published view. Any thread.
    public @Nullable String owner(String database, String row) {
        return view.get(new Row(database, row));
    }

    /// Returns a live view of all locked rows and their owners, which may change during iteration.
    /// Any thread.
    public Map<Row, String> all() {
        return view;
    }

    @Override
    public MachineId id() {
        return MachineId.ROW_LOCKS;
    }

    @Override
    public RowLockCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(RowLockCommand.CODEC, version, command);
    }

    @Override
    public Applied<LockOutcome> apply(long offset, long timeMs, RowLockCommand command) {
        return Applied.of(
                switch (command) {
                    case Acquire acquire -> acquire(acquire);
                    case Release release -> release(release);
                });
    }

    private LockOutcome acquire(Acquire command) {
        List<String> newlyLocked = new ArrayList<>();
        for (String name : command.rows()) {
            String owner = owners.get(new Row(command.database(), name));
            if (owner == null) {
                newlyLocked.add(name);
            } else if (!owner.equals(command.gid())) {
                return new Locked(name, owner);
            }
        }
        for (String name : newlyLocked) {
            Row row = new Row(command.database(), name);
            if (owners.put(row, command.gid()) == null) {
                nameChars.addAndGet(name.length());
            }
            byOwner.computeIfAbsent(command.gid(), _ -> new TreeSet<>()).add(row);
            changed.add(row);
        }
        return new Granted(newlyLocked);
    }

    private LockOutcome release(Release release) {
        TreeSet<Row> owned = byOwner.get(release.gid());
        if (owned != null) {
            List<Row> released = new ArrayList<>();
            TreeSet<String> requested = new TreeSet<>(release.rows());
            for (Row row : owned) {
                if (row.database().equals(release.database())
                        && (requested.isEmpty() || requested.contains(row.name()))) {
                    released.add(row);
                }
            }
            for (Row row : released) {
                owners.remove(row);
                nameChars.addAndGet(-row.name().length());
                owned.remove(row);
                changed.add(row);
            }
            if (owned.isEmpty()) {
                byOwner.remove(release.gid());
            }
        }
        return new Granted(List.of());
    }

    @Override
    public void publish(long appliedOffset) {
        if (restored) {
            view = new ConcurrentHashMap<>(owners);
            restored = false;
        } else {
            for (Row row : changed) {
                String owner = owners.get(row);
                if (owner == null) {
                    view.remove(row);
                } else {
                    view.put(row, owner);
                }
            }
        }
        changed.clear();
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        FieldWriter out = new FieldWriter(64 << 10);
        owners.forEach(
                (row, owner) -> {
                    out.text(row.database()).text(row.name()).text(owner);
                    sink.writeIfFull(out);
                });
        sink.write(out.take());
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(
                version == SNAPSHOT_VERSION, "Unsupported row lock snapshot version %d", version);
        owners.clear();
        byOwner.clear();
        changed.clear();
        nameChars.set(0);
        // Intern the database and owner strings, which many rows share.
        Map<String, String> interned = new HashMap<>();
        FieldReader in = new FieldReader(section);
        while (in.hasMore()) {
            Row row = new Row(interned.computeIfAbsent(in.text(), text -> text), in.text());
            String owner = interned.computeIfAbsent(in.text(), text -> text);
            nameChars.addAndGet(row.name().length());
            owners.put(row, owner);
            byOwner.computeIfAbsent(owner, _ -> new TreeSet<>()).add(row);
        }
        restored = true;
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
