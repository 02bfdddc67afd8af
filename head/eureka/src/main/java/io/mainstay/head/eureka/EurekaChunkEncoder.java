package io.mainstay.head.eureka;

import io.mainstay.head.eureka.EurekaDocument.App;
import io.mainstay.head.web.Gzip;
import io.mainstay.registry.api.RegisteredInstance;
import io.vertx.core.buffer.Buffer;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/// Encodes a [EurekaDocument] one chunk at a time, so that its size does not decide the memory that
/// a response needs. Used by one thread at a time.
final class EurekaChunkEncoder implements AutoCloseable {

    /// A chunk ends with the instance that takes it to this size, before compression.
    static final int CHUNK_BYTES = 64 << 10;

    /// Smaller bodies gain nothing from compression, or even grow.
    private static final int MIN_GZIP_BYTES = 256;

    private final EurekaDocument document;
    private final Function<RegisteredInstance, byte[]> instances;
    private final EurekaFormat format;
    private final boolean acceptsGzip;
    private final ByteArrayOutputStream plain = new ByteArrayOutputStream(2 << 10);
    private final ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    private @Nullable OutputStream gzip;
    private int appIndex;
    private int instanceIndex;
    private boolean isDone;

    EurekaChunkEncoder(EurekaDocument document, EurekaResponseCache cache, boolean acceptsGzip) {
        this(document, cache.format(), cache::encode, acceptsGzip);
    }

    private EurekaChunkEncoder(
            EurekaDocument document,
            EurekaFormat format,
            Function<RegisteredInstance, byte[]> instances,
            boolean acceptsGzip) {
        this.document = document;
        this.instances = instances;
        this.format = format;
        this.acceptsGzip = acceptsGzip;
        put(document.head());
    }

    /// Returns the document of one instance, which is always a single chunk.
    static EurekaResponseBody encode(
            EurekaFormat format, RegisteredInstance instance, boolean acceptsGzip) {
        try (var encoder =
                new EurekaChunkEncoder(
                        EurekaDocument.instance(format, instance),
                        format,
                        format::encode,
                        acceptsGzip)) {
            return new EurekaResponseBody(Buffer.buffer(encoder.next()), encoder.isGzipped());
        }
    }

    /// Whether the last chunk has been returned.
    boolean isDone() {
        return isDone;
    }

    /// Known after the first chunk.
    boolean isGzipped() {
        return gzip != null;
    }

    /// Returns the next bytes of the body. They may be none, while the compressor collects input.
    byte[] next() {
        while (plain.size() < CHUNK_BYTES && appIndex < document.apps().size()) {
            putNext(document.apps().get(appIndex));
        }
        if (appIndex == document.apps().size()) {
            put(document.tail());
            isDone = true;
        }
        boolean isCompressed = gzip != null || (acceptsGzip && plain.size() >= MIN_GZIP_BYTES);
        byte[] chunk = isCompressed ? compress() : plain.toByteArray();
        plain.reset();
        return chunk;
    }

    private byte[] compress() {
        try {
            if (gzip == null) {
                gzip = Gzip.newCompressor(compressed);
            }
            plain.writeTo(gzip);
            if (isDone) {
                gzip.close();
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        byte[] chunk = compressed.toByteArray();
        compressed.reset();
        return chunk;
    }

    /// Writes one instance, with the start or the end of its application.
    private void putNext(App app) {
        String name = app.name();
        if (instanceIndex == 0 && name != null) {
            put(
                    format.isJson()
                            ? (appIndex > 0 ? ",{\"name\":" : "{\"name\":")
                            : "  <application>\n    <name>");
            plain.writeBytes(format.encodeString(name));
            put(format.isJson() ? ",\"instance\":[" : "</name>\n");
        }
        if (instanceIndex < app.instances().size()) {
            if (instanceIndex > 0 && format.isJson()) {
                put(",");
            }
            plain.writeBytes(instances.apply(app.instances().get(instanceIndex)));
            plain.writeBytes(format.tail(app.kinds().apply(instanceIndex)));
            instanceIndex++;
        }
        if (instanceIndex == app.instances().size()) {
            if (name != null) {
                put(format.isJson() ? "]}" : "  </application>\n");
            }
            appIndex++;
            instanceIndex = 0;
        }
    }

    private void put(String ascii) {
        plain.writeBytes(ascii.getBytes(StandardCharsets.US_ASCII));
    }

    /// Frees the compressor's native memory.
    @Override
    public void close() {
        try {
            if (gzip != null) {
                gzip.close();
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
