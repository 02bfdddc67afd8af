package io.mainstay.common.backup;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Receives the frames of a backup in order.
public interface BackupFrameSink {
    /// @param parts buffers whose remaining bytes are concatenated to form the payload
    void write(BackupFrame.Type type, ByteBuffer... parts) throws IOException;
}
