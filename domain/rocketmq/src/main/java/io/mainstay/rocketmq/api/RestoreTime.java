package io.mainstay.rocketmq.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.table.Table;

/// The time of the cluster's latest restore or recovery. Its table has one row, or none.
///
/// @param timeMs Unix time
@Encoded
public record RestoreTime(String name, long timeMs) implements Table.Row {
    public static final String NAME = "latest";
    public static final Table<RestoreTime> TABLE =
            Table.of(3, "restore time", new RestoreTime(NAME, 1));
}
