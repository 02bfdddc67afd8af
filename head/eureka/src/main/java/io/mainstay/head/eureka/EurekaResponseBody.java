package io.mainstay.head.eureka;

import io.mainstay.common.Check;
import io.mainstay.head.web.Gzip;
import io.vertx.core.buffer.Buffer;

import org.jspecify.annotations.Nullable;

/// An encoded response body that is gzipped when a client first requests gzip. The content is
/// immutable, and event loops share it.
///
/// A large body drops its uncompressed bytes once it is gzipped, because the full fetch of a large
/// registry takes megabytes.
final class EurekaResponseBody {

    /// Bodies up to this size keep both encodings, and either can be computed on an event loop.
    static final int SMALL_BYTES = 64 << 10;

    private final int size;
    private volatile @Nullable Buffer plain;
    private volatile @Nullable Buffer gzipped;

    EurekaResponseBody(byte[] bytes) {
        this.size = bytes.length;
        this.plain = Buffer.buffer(bytes);
    }

    /// Returns the uncompressed size in bytes.
    int size() {
        return size;
    }

    /// Returns whether the requested encoding is available without work that is too slow for an
    /// event loop.
    boolean isReady(boolean wantGzip) {
        return size <= SMALL_BYTES || (wantGzip ? gzipped : plain) != null;
    }

    /// Returns the uncompressed bytes. Two threads may decompress concurrently; either result is
    /// valid.
    Buffer plain() {
        Buffer cached = plain;
        if (cached == null) {
            cached =
                    gunzip(
                            Check.present(
                                    gzipped, "response body has neither plain nor gzipped bytes"));
            plain = cached;
        }
        return cached;
    }

    /// Returns the gzipped bytes. Two threads may compress concurrently; either result is valid.
    Buffer gzipped() {
        Buffer cached = gzipped;
        if (cached == null) {
            cached = Buffer.buffer(Gzip.compress(plain().getBytes()));
            gzipped = cached;
            if (size > SMALL_BYTES) {
                plain = null;
            }
        }
        return cached;
    }

    private Buffer gunzip(Buffer compressed) {
        return switch (Gzip.decompressTrusted(compressed.getBytes(), size)) {
            case Gzip.Decompressed unpacked -> Buffer.buffer(unpacked.bytes());
            case Gzip.TooLarge _, Gzip.Corrupt _ ->
                    throw new Check.InvariantViolation(
                            "cannot decompress a response body that this node compressed");
        };
    }
}
