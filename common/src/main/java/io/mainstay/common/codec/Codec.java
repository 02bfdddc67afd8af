package io.mainstay.common.codec;

import java.nio.ByteBuffer;

/// Encodes and decodes a whole command, request or response. Most are a [FieldCodec].
public interface Codec<T> {

    ByteBuffer encode(T value);

    /// Decodes a value, and leaves any bytes after it in the buffer. May throw any runtime exception
    /// for malformed input.
    T decode(ByteBuffer bytes);

    /// Returns the lowest format level whose nodes can read the value, or 0 if the format has no
    /// levels.
    default int levelOf(T value) {
        return 0;
    }
}
