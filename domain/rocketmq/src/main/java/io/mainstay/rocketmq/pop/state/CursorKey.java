package io.mainstay.rocketmq.pop.state;

/// Identifies the cursor of a consumer group in a queue.
///
/// @param partition the partition id, which determines the namespace and is never reused
public record CursorKey(long partition, String group) implements Comparable<CursorKey> {
    @Override
    public int compareTo(CursorKey other) {
        return partition == other.partition
                ? group.compareTo(other.group)
                : Long.compare(partition, other.partition);
    }
}
