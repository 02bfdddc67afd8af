package io.mainstay.kernel.table;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.table.Table;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rows of all [tables][Table]. It never decodes their values, so a new table needs no change here.
///
/// The message of a rejection has no subject, because only the proposer knows the table's noun.
public final class TablesMachine extends SmallMachine<TableCommand, Result<Result.Empty>> {

    private final SortedMap<Integer, SortedMap<String, StoredRow>> tables = new TreeMap<>();

    /// The tables that have changed since the last [#publish].
    private final Set<Integer> changed = new HashSet<>();

    private long bytes;
    private volatile Map<Integer, SortedMap<String, StoredRow>> view = Map.of();
    private volatile long publishedBytes;

    public TablesMachine() {
        super(MachineId.TABLES, TableCommand.CODEC);
    }

    /// Returns the published rows of a table by name. Any thread.
    SortedMap<String, StoredRow> rows(int table) {
        return view.getOrDefault(table, Collections.emptySortedMap());
    }

    /// Returns the estimated heap of the published rows. Any thread.
    long heapBytes() {
        return publishedBytes;
    }

    @Override
    public Applied<Result<Result.Empty>> apply(long offset, long timeMs, TableCommand command) {
        return Applied.of(
                switch (command) {
                    case TableCommand.Put(StoredRow row, WriteCondition condition) ->
                            put(row, condition);
                    case TableCommand.Remove(int table, String name, WriteCondition condition) ->
                            remove(table, name, condition);
                });
    }

    private Result<Result.Empty> put(StoredRow row, WriteCondition condition) {
        SortedMap<String, StoredRow> rows =
                tables.getOrDefault(row.table(), Collections.emptySortedMap());
        StoredRow current = rows.get(row.name());
        Result<Result.Empty> rejected = check(condition, current);
        if (rejected != null) {
            return rejected;
        }
        if (current == null && rows.size() >= Table.MAX_ROWS) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    " exceeds the limit of %d entries".formatted(Table.MAX_ROWS));
        }
        store(row);
        return Result.DONE;
    }

    private void store(StoredRow row) {
        StoredRow replaced =
                tables.computeIfAbsent(row.table(), _ -> new TreeMap<>()).put(row.name(), row);
        bytes += row.heapBytes() - (replaced == null ? 0 : replaced.heapBytes());
        changed.add(row.table());
    }

    private Result<Result.Empty> remove(int table, String name, WriteCondition condition) {
        SortedMap<String, StoredRow> rows =
                tables.getOrDefault(table, Collections.emptySortedMap());
        StoredRow current = rows.get(name);
        if (current == null) {
            return notFound();
        }
        Result<Result.Empty> rejected = check(condition, current);
        if (rejected != null) {
            return rejected;
        }
        rows.remove(name);
        bytes -= current.heapBytes();
        changed.add(table);
        return Result.DONE;
    }

    static <T> Result<T> notFound() {
        return new Result.Rejected<>(Result.Kind.NOT_FOUND, " not found");
    }

    private static @Nullable Result<Result.Empty> check(
            WriteCondition condition, @Nullable StoredRow current) {
        return condition.holds(current == null ? null : current.version())
                ? null
                : condition.rejection("");
    }

    @Override
    public void publish(long appliedOffset) {
        if (!changed.isEmpty()) {
            Map<Integer, SortedMap<String, StoredRow>> next = new HashMap<>(view);
            changed.forEach(
                    table ->
                            next.put(
                                    table,
                                    new TreeMap<>(
                                            tables.getOrDefault(
                                                    table, Collections.emptySortedMap()))));
            changed.clear();
            view = next;
            publishedBytes = bytes;
        }
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        for (SortedMap<String, StoredRow> rows : tables.values()) {
            for (StoredRow row : rows.values()) {
                StoredRow.CODEC.write(out, row);
                endOfItem.run();
            }
        }
    }

    @Override
    protected void read(FieldReader in) {
        changed.addAll(tables.keySet());
        tables.clear();
        bytes = 0;
        while (in.hasMore()) {
            store(StoredRow.CODEC.read(in));
        }
    }
}
