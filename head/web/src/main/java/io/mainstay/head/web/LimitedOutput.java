package io.mainstay.head.web;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.function.Consumer;

/// Collects bytes up to a limit.
public final class LimitedOutput extends ByteArrayOutputStream {
    private final int maxBytes;
    private boolean isExceeded;

    private LimitedOutput(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Returns what the encoder writes, or null if that is more than `maxBytes`. The encoder then
    /// ends early, by an exception from the stream.
    public static byte @Nullable [] encode(int maxBytes, Consumer<OutputStream> encoder) {
        LimitedOutput out = new LimitedOutput(maxBytes);
        try {
            encoder.accept(out);
        } catch (RuntimeException failure) {
            if (!out.isExceeded) {
                throw failure;
            }
        }
        return out.isExceeded ? null : out.toByteArray();
    }

    @Override
    public synchronized void write(int value) {
        requireRoom(1);
        super.write(value);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
        requireRoom(length);
        super.write(bytes, from, length);
    }

    private void requireRoom(int length) {
        if (isExceeded || length > maxBytes - count) {
            isExceeded = true;
            throw new IllegalStateException("The output exceeds " + maxBytes + " bytes");
        }
    }
}
