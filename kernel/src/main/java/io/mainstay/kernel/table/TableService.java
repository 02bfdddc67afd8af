package io.mainstay.kernel.table;

import io.mainstay.common.MappedList;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.common.table.Table;
import io.mainstay.common.table.Tables;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.ReadBarrier;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Implements [Tables] on this node's replica of `meta`.
public final class TableService implements Tables {

    private static final long MAX_PENDING_BYTES = 4 << 20;

    /// A name is one segment of a URL, which no client normalizes.
    private static final Pattern NAME =
            Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0," + (Table.MAX_NAME_CHARS - 1) + "}");

    private final TablesMachine machine;
    private final ReadBarrier barrier;
    private final CommandWriter<Result<Result.Empty>> writer;
    private final StoreMemory memory;

    public TableService(RaftGroup meta, TablesMachine machine, ReadBarrier barrier) {
        this.machine = machine;
        this.barrier = barrier;
        this.writer = new CommandWriter<>(meta, MachineId.TABLES, MAX_PENDING_BYTES);
        this.memory = meta.memory().store(StoreKind.ACCESS);
        memory.alsoMeasureWith(machine::heapBytes);
    }

    @Override
    public <V extends Record & Table.Row> void list(
            Table<V> table, Consumer<Result<List<V>>> done) {
        read(
                table,
                rows ->
                        new Result.Applied<>(
                                MappedList.of(
                                        List.copyOf(rows.values()), row -> decode(table, row))),
                done);
    }

    @Override
    public <V extends Record & Table.Row> void get(
            Table<V> table, String name, Consumer<Result<Versioned<V>>> done) {
        read(
                table,
                rows ->
                        rows.get(name) instanceof StoredRow row
                                ? new Result.Applied<>(
                                        new Versioned<>(decode(table, row), row.version()))
                                : withSubject(table, name, TablesMachine.notFound()),
                done);
    }

    private <T> void read(
            Table<?> table,
            Function<SortedMap<String, StoredRow>, Result<T>> query,
            Consumer<Result<T>> done) {
        barrier.await(
                freshness ->
                        done.accept(
                                freshness == ReadBarrier.Freshness.CURRENT
                                        ? query.apply(machine.rows(table.number()))
                                        : new Result.Rejected<>(
                                                Result.Kind.UNAVAILABLE,
                                                "This node cannot reach a majority of the cluster")));
    }

    private static <V extends Record & Table.Row> V decode(Table<V> table, StoredRow row) {
        return table.codec().decode(ByteBuffer.wrap(row.value()));
    }

    @Override
    public <V extends Record & Table.Row> void put(
            Table<V> table, V row, WriteCondition condition, Consumer<Result<Result.Empty>> done) {
        ByteBuffer encoded = table.codec().encode(row);
        byte[] value = new byte[encoded.remaining()];
        encoded.get(value);
        StoredRow stored = new StoredRow(table.number(), row.name(), value);
        Result<Result.Empty> rejected = admit(table, stored);
        if (rejected != null) {
            done.accept(rejected);
            return;
        }
        var command =
                EncodedCommand.of(
                        TableCommand.CODEC, new TableCommand.Put(stored, condition), false);
        // Every node must be able to decode the value, too.
        int level = Math.max(command.level(), table.codec().levelOf(row));
        write(table, row.name(), new EncodedCommand(level, command.bytes(), false), done);
    }

    private @Nullable Result<Result.Empty> admit(Table<?> table, StoredRow row) {
        if (!NAME.matcher(row.name()).matches()) {
            return new Result.Rejected<>(
                    Result.Kind.INVALID,
                    "Invalid %s name (allowed: 1 to %d characters from A-Z, a-z, 0-9, '.', '_' and '-', beginning with a letter or a digit)"
                            .formatted(table.noun(), Table.MAX_NAME_CHARS));
        }
        if (row.value().length > Table.MAX_ROW_BYTES) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    "%s '%s' has %d bytes (allowed: %d)"
                            .formatted(
                                    table.noun(),
                                    row.name(),
                                    row.value().length,
                                    Table.MAX_ROW_BYTES));
        }
        StoredRow current = machine.rows(row.table()).get(row.name());
        String excess =
                memory.excessWith(row.heapBytes() - (current == null ? 0 : current.heapBytes()));
        return excess == null ? null : new Result.Rejected<>(Result.Kind.LIMIT, excess);
    }

    @Override
    public void remove(
            Table<?> table,
            String name,
            WriteCondition condition,
            Consumer<Result<Result.Empty>> done) {
        var command = new TableCommand.Remove(table.number(), name, condition);
        write(table, name, EncodedCommand.of(TableCommand.CODEC, command, true), done);
    }

    private void write(
            Table<?> table,
            String name,
            EncodedCommand command,
            Consumer<Result<Result.Empty>> done) {
        writer.write(
                command,
                result -> done.accept(result.flatMap(reply -> withSubject(table, name, reply))));
    }

    private static <T> Result<T> withSubject(Table<?> table, String name, Result<T> reply) {
        return reply instanceof Result.Rejected(var reason, String predicate)
                ? new Result.Rejected<>(
                        reason, "%s '%s'%s".formatted(table.noun(), name, predicate))
                : reply;
    }
}
