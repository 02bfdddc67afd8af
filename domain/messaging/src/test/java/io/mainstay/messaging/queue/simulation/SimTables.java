package io.mainstay.messaging.queue.simulation;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.table.Table;
import io.mainstay.common.table.Tables;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// One linearizable table. Until the faults heal, a write may get an unknown result, and then be
/// applied late or never. The replication of tables has its own simulation.
final class SimTables implements Tables {
    private static final long MS = 1_000_000;

    private final QueueWorkload workload;
    private final RandomGenerator random;
    private final Map<String, Versioned<?>> rows = new TreeMap<>();

    SimTables(QueueWorkload workload, RandomGenerator random) {
        this.workload = workload;
        this.random = random;
    }

    @Override
    public <V extends Record & Table.Row> void list(
            Table<V> table, Consumer<Result<List<V>>> done) {
        call(
                () ->
                        new Result.Applied<>(
                                rows.values().stream()
                                        .map(row -> table.type().cast(row.row()))
                                        .toList()),
                done);
    }

    @Override
    public <V extends Record & Table.Row> void get(
            Table<V> table, String name, Consumer<Result<Versioned<V>>> done) {
        call(
                () ->
                        rows.get(name) instanceof Versioned<?> row
                                ? new Result.Applied<>(
                                        new Versioned<>(
                                                table.type().cast(row.row()), row.version()))
                                : new Result.Rejected<>(Result.Kind.NOT_FOUND, name),
                done);
    }

    @Override
    public <V extends Record & Table.Row> void put(
            Table<V> table, V row, WriteCondition condition, Consumer<Result<Result.Empty>> done) {
        write(
                row.name(),
                condition,
                () ->
                        rows.put(
                                row.name(),
                                new Versioned<>(row, WriteCondition.versionOf(table.codec(), row))),
                done);
    }

    @Override
    public void remove(
            Table<?> table,
            String name,
            WriteCondition condition,
            Consumer<Result<Result.Empty>> done) {
        write(name, condition, () -> rows.remove(name), done);
    }

    private void write(
            String name,
            WriteCondition condition,
            Runnable change,
            Consumer<Result<Result.Empty>> done) {
        Supplier<Result<Result.Empty>> apply =
                () -> {
                    if (!condition.holds(
                            rows.containsKey(name) ? rows.get(name).version() : null)) {
                        return condition.rejection(name);
                    }
                    change.run();
                    return Result.DONE;
                };
        if (workload.isHealed() || random.nextInt(10) > 0) {
            call(apply, done);
            return;
        }
        if (random.nextBoolean()) {
            workload.runAfter(random.nextLong(30 * MS), () -> call(apply, _ -> {}));
        }
        call(() -> new Result.Unknown<>("timeout"), done);
    }

    private <T> void call(Supplier<Result<T>> operation, Consumer<Result<T>> done) {
        workload.runAfter(
                random.nextLong(3 * MS),
                () -> {
                    Result<T> result = operation.get();
                    workload.runAfter(random.nextLong(3 * MS), () -> done.accept(result));
                });
    }
}
