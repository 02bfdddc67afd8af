package io.mainstay.transactions.lock.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;

import java.util.List;

/// A change to the row locks of one raft group.
@Encoded
@Since(RowLockCommand.LEVEL)
public sealed interface RowLockCommand {

    /// The [FormatLevel] that introduced these commands.
    int LEVEL = 2;

    FieldCodec<RowLockCommand> CODEC = FieldCodec.of(RowLockCommand.class);

    String database();

    String gid();

    List<String> rows();

    /// Locks all rows or none.
    @Tag(1)
    record Acquire(String database, String gid, List<String> rows) implements RowLockCommand {}

    /// Releases the transaction's locks on the given rows, or on all rows if the list is empty.
    @Tag(2)
    record Release(String database, String gid, List<String> rows) implements RowLockCommand {}
}
