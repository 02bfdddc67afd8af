package io.mainstay.kernel.journal;

import java.nio.ByteBuffer;

/// A range of a journal record that is read alone, without verifying the record's checksum.
/// Intended for data that has its own checksum. Thread-safe.
public interface UncheckedRange {

    /// Whether [#copyTo] would currently be served from the page cache; false if unknown.
    boolean isInMemory();

    /// Copies the range into `target`, whose remaining size must equal the range's. May block.
    ///
    /// @return false if the record was recycled or is unreadable; the content of `target` is then
    ///     undefined
    boolean copyTo(ByteBuffer target);
}
