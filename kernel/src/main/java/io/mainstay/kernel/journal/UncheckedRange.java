package io.mainstay.kernel.journal;

import java.nio.ByteBuffer;

/// Bytes in a record of the journal that are read without what lies around them, and so without the journal's checksum: for those that have one of their own. Any thread.
public interface UncheckedRange {

    /// Whether [#copyTo] would not wait for the disk at this moment; false if that is not known.
    boolean isInMemory();

    /// Copies them into `target`, of which exactly as many remain. May block.
    ///
    /// @return false if their record is gone or cannot be read: `target` holds anything then
    boolean copyTo(ByteBuffer target);
}
