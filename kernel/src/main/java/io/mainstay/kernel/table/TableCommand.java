package io.mainstay.kernel.table;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.FormatLevel;

/// A change of one row.
@Encoded
@Since(FormatLevel.V0_4)
public sealed interface TableCommand {

    FieldCodec<TableCommand> CODEC = FieldCodec.of(TableCommand.class);

    @Tag(1)
    record Put(StoredRow row, WriteCondition condition) implements TableCommand {}

    @Tag(2)
    record Remove(int table, String name, WriteCondition condition) implements TableCommand {}
}
