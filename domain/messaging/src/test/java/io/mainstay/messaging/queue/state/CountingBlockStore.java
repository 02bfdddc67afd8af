package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.blocks.BlockStore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// An in-memory block store that keeps blocks by handle until they are freed.
final class CountingBlockStore implements BlockStore {

    final Map<Long, long[]> blocks = new HashMap<>();

    /// The total numbers of writes and reads.
    long putCount;

    int getCount;

    /// Simulates a full disk: all writes fail.
    boolean full;

    @Override
    public long put(long[] block) {
        if (full) {
            return 0;
        }
        blocks.put(++putCount, block);
        return putCount;
    }

    @Override
    public long[] get(long handle) {
        getCount++;
        return blocks.get(handle).clone();
    }

    @Override
    public void free(long handle) {
        assertThat(blocks.remove(handle)).as("block %d", handle).isNotNull();
    }

    @Override
    public void sync() {}

    @Override
    public void onSnapshotDurable() {}

    @Override
    public void onRestored(Iterable<Long> handles) {
        List<Long> used = new ArrayList<>();
        handles.forEach(used::add);
        assertThat(blocks.keySet()).containsAll(used);
    }
}
