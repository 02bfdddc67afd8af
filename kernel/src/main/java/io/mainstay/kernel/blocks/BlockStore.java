package io.mainstay.kernel.blocks;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;

/// Stores the full blocks of a state machine's indexes outside the heap. A block is an array of
/// longs, such as a part of a queue's message index. A handle is the number by which a stored block
/// is read back.
///
/// Blocks are immutable, so they can be stored anywhere. A handle is valid on one replica only.
/// Confined to the apply thread, except for [#get].
public interface BlockStore {

    /// The max length of a block.
    int MAX_BLOCK_LONGS = MirroredBlockFile.MAX_LONGS;

    /// Leaves all blocks on the heap. For tests and simulations.
    BlockStore NONE = new HeapOnly();

    /// Stores a block and returns its positive handle, or 0 if the block cannot be stored now.
    long put(long[] block);

    /// Like [#put(long[])], for a state machine whose blocks have very different lifetimes. A file
    /// holds one storage class, so that a long-lived block does not retain many freed ones.
    default long put(long[] block, int storageClass) {
        return put(block);
    }

    /// Returns the block with this handle. Callable on any thread, but outside the apply thread the
    /// block may already be deleted.
    long[] get(long handle);

    /// Releases the block once the next snapshot is durable.
    void free(long handle);

    /// Returns the subdirectory of the data directory that holds the block files, or null if the
    /// blocks are stored elsewhere. File names are unique across all replicas.
    default @Nullable String directory() {
        return null;
    }

    /// Makes all stored blocks durable. Called before a snapshot that refers to their handles.
    void sync();

    /// Reports that the snapshot taken at the last [#sync] is durable, and that no older one will
    /// be used again.
    void onSnapshotDurable();

    /// Reports that exactly these handles are in use after a restore.
    void onRestored(Iterable<Long> handles);

    /// See [#NONE].
    final class HeapOnly implements BlockStore {
        @Override
        public long put(long[] block) {
            return 0;
        }

        @Override
        public long[] get(long handle) {
            throw new Check.InvariantViolation("block requested from a store that holds no blocks");
        }

        @Override
        public void free(long handle) {}

        @Override
        public void sync() {}

        @Override
        public void onSnapshotDurable() {}

        @Override
        public void onRestored(Iterable<Long> handles) {}
    }
}
