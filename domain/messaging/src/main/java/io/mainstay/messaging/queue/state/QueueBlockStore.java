package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.blocks.BlockStore;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/// Wraps the [BlockStore], which keeps blocks of a queue's message index outside the heap, for one
/// queue. Adds the queue's name to read errors.
final class QueueBlockStore implements BlockStore {

    private final BlockStore store;
    private final Supplier<String> name;

    QueueBlockStore(BlockStore store, Supplier<String> name) {
        this.store = store;
        this.name = name;
    }

    @Override
    public long put(long[] block) {
        return store.put(block);
    }

    @Override
    public long[] get(long handle) {
        try {
            return store.get(handle);
        } catch (IllegalStateException e) {
            throw new IllegalStateException(name.get() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public @Nullable String directory() {
        return store.directory();
    }

    @Override
    public void free(long handle) {
        store.free(handle);
    }

    @Override
    public void sync() {
        store.sync();
    }

    @Override
    public void onSnapshotDurable() {
        store.onSnapshotDurable();
    }

    @Override
    public void onRestored(Iterable<Long> handles) {
        store.onRestored(handles);
    }
}
