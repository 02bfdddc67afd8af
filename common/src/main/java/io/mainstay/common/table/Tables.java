package io.mainstay.common.table;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;

import java.util.List;
import java.util.function.Consumer;

/// Reads and writes every [Table], at any node. Reads are linearizable. Thread-safe.
///
/// A callback runs once, on any thread, and must not block.
public interface Tables {

    /// A row with the version that a [WriteCondition] names.
    record Versioned<V>(V row, long version) {}

    /// Returns the rows in the order of their names. They are decoded when the list is read.
    <V extends Record & Table.Row> void list(Table<V> table, Consumer<Result<List<V>>> done);

    /// Rejected as `NOT_FOUND` if there is no such row.
    <V extends Record & Table.Row> void get(
            Table<V> table, String name, Consumer<Result<Versioned<V>>> done);

    /// Adds or replaces a row.
    <V extends Record & Table.Row> void put(
            Table<V> table, V row, WriteCondition condition, Consumer<Result<Result.Empty>> done);

    /// Rejected as `NOT_FOUND` if there is no such row.
    void remove(
            Table<?> table,
            String name,
            WriteCondition condition,
            Consumer<Result<Result.Empty>> done);
}
