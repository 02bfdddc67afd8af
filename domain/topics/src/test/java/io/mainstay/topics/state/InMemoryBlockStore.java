package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.blocks.BlockStore;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Stores blocks as a disk would, so that offloading and reloading are exercised.
final class InMemoryBlockStore implements BlockStore {
    final Map<Long, long[]> blocks = new HashMap<>();
    private long lastHandle;

    @Override
    public long put(long[] block) {
        blocks.put(++lastHandle, block.clone());
        return lastHandle;
    }

    @Override
    public long[] get(long handle) {
        return Objects.requireNonNull(blocks.get(handle));
    }

    @Override
    public void free(long handle) {
        Objects.requireNonNull(blocks.remove(handle));
    }

    @Override
    public void sync() {}

    @Override
    public void onSnapshotDurable() {}

    @Override
    public void onRestored(Iterable<Long> handles) {
        assertThat(handles).containsExactlyInAnyOrderElementsOf(blocks.keySet());
    }
}
