package io.mainstay.head.eureka;

import io.mainstay.common.Check;
import io.mainstay.head.web.Gzip;
import io.vertx.core.buffer.Buffer;

import org.jspecify.annotations.Nullable;

/// A document ready to be sent, packed when the first client asks for it so. It says the same for ever; shared by event loops.
///
/// A large one is held in one form only, packed once anybody wants it packed: the full list of a large registry is megabytes.
final class EurekaResponseBody {

    /// Up to this many bytes both forms are kept, and either is made at once.
    static final int SMALL_BYTES = 64 << 10;

    private final int size;
    private volatile @Nullable Buffer plain;
    private volatile @Nullable Buffer gzipped;

    EurekaResponseBody(byte[] bytes) {
        this.size = bytes.length;
        this.plain = Buffer.buffer(bytes);
    }

    /// Bytes of the plain form.
    int size() {
        return size;
    }

    /// Whether the wanted form can be had without work that an event loop should not do.
    boolean isReady(boolean wantGzip) {
        return size <= SMALL_BYTES || (wantGzip ? gzipped : plain) != null;
    }

    /// Two threads may unpack at once; either result is good.
    Buffer plain() {
        Buffer cached = plain;
        if (cached == null) {
            cached = gunzip(Check.present(gzipped, "response body has neither plain nor gzipped bytes"));
            plain = cached;
        }
        return cached;
    }

    /// Two threads may pack at once; either result is good.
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
                    throw new Check.InvariantViolation("cannot decompress a response body that this node compressed");
        };
    }
}
