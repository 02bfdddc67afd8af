package io.mainstay.common;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// Reads a range of stored bytes from start to end through a small window, so that the range may be
/// larger than the heap. Not thread-safe.
///
/// Reading past the end fails as it does on a [ByteBuffer]. A failure of the source is thrown as an
/// [UncheckedIOException].
public final class StoredInput {

    private static final int WINDOW_BYTES = 64 << 10;

    /// Reads bytes by position, such as those of a file.
    public interface Source {
        /// Reads until `target` is full or the source ends.
        void read(ByteBuffer target, long position) throws IOException;
    }

    private final Source source;
    private final long end;
    private ByteBuffer window = ByteBuffer.allocate(0);

    /// The position of the first byte after the window.
    private long windowEnd;

    public StoredInput(Source source, long position, long length) {
        this.source = source;
        this.windowEnd = position;
        this.end = position + length;
    }

    /// Reads the remaining bytes of a buffer, whose position does not change.
    public static StoredInput of(ByteBuffer bytes) {
        ByteBuffer all = bytes.slice();
        return new StoredInput(
                (target, position) -> target.put(all.slice((int) position, target.remaining())),
                0,
                all.limit());
    }

    public long remaining() {
        return end - windowEnd + window.remaining();
    }

    public boolean hasRemaining() {
        return remaining() > 0;
    }

    public byte get() {
        return window(1).get();
    }

    public void get(byte[] target) {
        window(target.length).get(target);
    }

    public int getInt() {
        return window(Integer.BYTES).getInt();
    }

    public long getLong() {
        return window(Long.BYTES).getLong();
    }

    /// Returns a buffer with at least the next `bytes`, or with all that remain. Reading from it
    /// advances this input. It is valid until the next call.
    public ByteBuffer window(int bytes) {
        if (window.remaining() < bytes && windowEnd < end) {
            refill((int) Math.min(remaining(), Math.max(bytes, WINDOW_BYTES)));
        }
        return window;
    }

    /// Returns all remaining bytes in one buffer. Only for state that is always small.
    public ByteBuffer rest() {
        return window(Math.toIntExact(remaining()));
    }

    /// Skips the next `length` bytes, and returns an independent input for them.
    public StoredInput split(long length) {
        Check.that(
                length >= 0 && length <= remaining(),
                "invalid length %d with %d bytes left",
                length,
                remaining());
        long position = end - remaining();
        window.position(window.limit());
        windowEnd = position + length;
        return new StoredInput(source, position, length);
    }

    /// Skips the remaining bytes, and returns an input for them that runs `check` before each read from
    /// the source. The check may throw.
    public StoredInput checkedBy(Runnable check) {
        StoredInput rest = split(remaining());
        return new StoredInput(
                (target, position) -> {
                    check.run();
                    source.read(target, position);
                },
                rest.windowEnd,
                rest.remaining());
    }

    private void refill(int size) {
        int missing = size - window.remaining();
        window =
                size == window.capacity()
                        ? window.compact()
                        : ByteBuffer.allocate(size).put(window);
        try {
            source.read(window, windowEnd);
            if (window.hasRemaining()) {
                throw new EOFException("the stored data ends before byte " + (windowEnd + missing));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        windowEnd += missing;
        window.flip();
    }
}
