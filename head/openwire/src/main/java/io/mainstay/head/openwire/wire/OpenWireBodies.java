package io.mainstay.head.openwire.wire;

import io.mainstay.messaging.message.BodyType;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.StructuredBody;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.zip.InflaterInputStream;

/// Converts between the content of an OpenWire message and the stored body of its [BodyType].
public final class OpenWireBodies {

    private OpenWireBodies() {}

    /// Returns the body to store, or `null` for a text message without a text. Throws like
    /// [OpenWireValues] if the content is malformed.
    ///
    /// @param maxBytes the limit for decompression
    public static byte @Nullable [] toStored(OpenWireMessage message, int maxBytes) {
        byte[] content = message.content() == null ? new byte[0] : message.content();
        if (message.compressed() && content.length > 0) {
            content = inflate(message.bodyType(), content, maxBytes);
        }
        return switch (message.bodyType()) {
            case BYTES, OBJECT, EMPTY -> content;
            case TEXT -> toUtf8(Unpooled.wrappedBuffer(content));
            case MAP -> StructuredBody.encodeMap(OpenWireValues.decodeMap(content));
            case STREAM -> StructuredBody.encodeList(OpenWireValues.decodeStream(content));
        };
    }

    /// Whether the body is compressed, and either larger than this or malformed.
    public static boolean inflatesBeyond(OpenWireMessage message, int bytes) {
        try {
            if (message.compressed()
                    && message.content() instanceof byte[] content
                    && content.length > 0) {
                inflate(message.bodyType(), content, bytes);
            }
            return false;
        } catch (IllegalArgumentException | IndexOutOfBoundsException tooLarge) {
            return true;
        }
    }

    private static byte @Nullable [] toUtf8(ByteBuf content) {
        int length = content.isReadable() ? content.readInt() : -1;
        if (length < 0) {
            return null;
        }
        byte[] text = OpenWireValues.readBytes(content, length);
        return ModifiedUtf8.isPlain(text, 0)
                ? text
                : ModifiedUtf8.decode(text).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] inflate(BodyType type, byte[] content, int maxBytes) {
        // Compressed bytes begin with their length, and may inflate to more than that.
        int start = type == BodyType.BYTES ? Integer.BYTES : 0;
        int declared = start > 0 ? Unpooled.wrappedBuffer(content).readInt() : Integer.MAX_VALUE;
        int limit = maxBytes + Integer.BYTES;
        try (var in =
                new InflaterInputStream(
                        new ByteArrayInputStream(content, start, content.length - start))) {
            byte[] inflated = in.readNBytes(Math.min(declared, limit + 1));
            if (inflated.length > limit) {
                throw new IllegalArgumentException(
                        "the body decompresses to more than amqp.message-max-bytes (%d)"
                                .formatted(maxBytes));
            }
            return inflated;
        } catch (IOException corrupt) {
            throw new IllegalArgumentException("the compressed body is corrupt", corrupt);
        }
    }

    /// Returns the content for a stored body, or `null` if the body is not valid for the type.
    public static byte @Nullable [] toContent(BodyType type, ByteBuffer body) {
        try {
            return switch (type) {
                case BYTES, OBJECT -> ByteBuffer.allocate(body.remaining()).put(body).array();
                case EMPTY -> body.hasRemaining() ? null : new byte[0];
                case TEXT -> fromUtf8(body);
                case MAP -> OpenWireValues.encodeMap(StructuredBody.decodeMap(body));
                case STREAM -> OpenWireValues.encodeStream(StructuredBody.decodeList(body));
            };
        } catch (FieldTableException | CharacterCodingException invalid) {
            return null;
        }
    }

    private static byte[] fromUtf8(ByteBuffer body) throws CharacterCodingException {
        byte[] content = withLength(body.duplicate());
        if (ModifiedUtf8.isPlain(content, Integer.BYTES)) {
            return content;
        }
        String text = StandardCharsets.UTF_8.newDecoder().decode(body).toString();
        return withLength(ByteBuffer.wrap(ModifiedUtf8.encode(text)));
    }

    private static byte[] withLength(ByteBuffer bytes) {
        return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array();
    }
}
