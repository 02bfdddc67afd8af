package io.mainstay.log.api;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// Memory of a reader for records that come from the disk. They are read to where the reader sends them from, and nothing is allocated for them.
public interface RecordRoom {

    /// Of one piece: 1 MiB, which holds any batch.
    int MOST_BYTES = 1 << 20;

    /// There is none: records come in memory that the collector looks after.
    RecordRoom NONE = _ -> null;

    /// A piece of exactly so many bytes, which nobody else changes while the outcome of the read is in use; `null` if there is none. Called by one thread at a time, before the
    /// read has its outcome.
    ///
    /// @param bytes 1 to [#MOST_BYTES]
    @Nullable ByteBuffer take(int bytes);
}
