package io.mainstay.rocketmq.pop.state;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// Identifies the cursor of a consumer group in a queue.
///
/// @param partition the partition id, which determines the namespace and is never reused
@Encoded
public record CursorKey(long partition, String group) implements Comparable<CursorKey> {

    public static final FieldCodec<CursorKey> CODEC = FieldCodec.of(CursorKey.class);

    @Override
    public int compareTo(CursorKey other) {
        return partition == other.partition
                ? group.compareTo(other.group)
                : Long.compare(partition, other.partition);
    }
}
