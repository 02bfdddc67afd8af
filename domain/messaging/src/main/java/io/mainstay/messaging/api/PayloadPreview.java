package io.mainstay.messaging.api;

import java.nio.ByteBuffer;

/// The start of a message's payload, for a list.
///
/// @param bytes the size of the whole payload
public record PayloadPreview(int bytes, byte[] start) {
    private static final int MAX_BYTES = 256;

    /// @param available the payload, or a prefix of it
    public static PayloadPreview of(int bytes, ByteBuffer available) {
        return of(bytes, available, MAX_BYTES);
    }

    public static PayloadPreview of(int bytes, ByteBuffer available, int maxBytes) {
        byte[] start = new byte[Math.min(maxBytes, available.remaining())];
        available.duplicate().get(start);
        return new PayloadPreview(bytes, start);
    }
}
