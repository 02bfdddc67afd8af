package io.mainstay.messaging.queue.simulation;

import io.mainstay.kernel.blocks.BlockStore;

import org.jspecify.annotations.Nullable;

/// A block store that delegates to another.
class DelegatingBlockStore implements BlockStore {

    final BlockStore blocks;

    DelegatingBlockStore(BlockStore blocks) {
        this.blocks = blocks;
    }

    @Override
    public long put(long[] block) {
        return blocks.put(block);
    }

    @Override
    public long[] get(long handle) {
        return blocks.get(handle);
    }

    @Override
    public @Nullable String directory() {
        return blocks.directory();
    }

    @Override
    public void free(long handle) {
        blocks.free(handle);
    }

    @Override
    public void sync() {
        blocks.sync();
    }

    @Override
    public void onSnapshotDurable() {
        blocks.onSnapshotDurable();
    }

    @Override
    public void onRestored(Iterable<Long> handles) {
        blocks.onRestored(handles);
    }
}
