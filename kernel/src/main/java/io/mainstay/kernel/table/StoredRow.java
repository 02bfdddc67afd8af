package io.mainstay.kernel.table;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;

import java.nio.ByteBuffer;

/// A row whose value only its table's codec can decode.
@Encoded
@SuppressWarnings("ArrayRecordComponent")
public record StoredRow(int table, String name, byte[] value) {

    static final FieldCodec<StoredRow> CODEC = FieldCodec.of(StoredRow.class);

    /// Estimates the heap of the row and of its two map entries.
    long heapBytes() {
        return 200 + 2L * name.length() + value.length;
    }

    /// Returns the same version as the table's codec gives the decoded value.
    long version() {
        return WriteCondition.versionOf(ByteBuffer.wrap(value));
    }
}
