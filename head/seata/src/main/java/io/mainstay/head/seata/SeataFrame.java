package io.mainstay.head.seata;

import io.netty.buffer.ByteBuf;

/// One frame of Seata's protocol.
///
/// @param type one of the frame type constants
/// @param serializer the body's encoding; only [#SEATA] is supported
/// @param id correlates a request with its response
/// @param body the message type and fields; empty for heartbeats
record SeataFrame(byte type, byte serializer, byte compressor, int id, byte[] body) {

    static final byte REQUEST = 0;
    static final byte RESPONSE = 1;
    static final byte ONE_WAY = 2;
    static final byte HEARTBEAT_REQUEST = 3;
    static final byte HEARTBEAT_RESPONSE = 4;

    static final byte SEATA = 1;

    static final int HEADER_BYTES = 16;
    private static final int MAGIC = 0xdada;
    private static final byte VERSION = 1;

    /// The next version has the same layout. Seata's server responds to it in version 1 too.
    private static final byte VERSION_2 = 2;

    /// Byte positions in the header.
    private static final int TYPE_AT = 9;

    private static final int ID_AT = 12;

    private static boolean hasMagicAt(ByteBuf in, int offset) {
        return in.getUnsignedShort(in.readerIndex() + offset) == MAGIC;
    }

    private static boolean isResponse(ByteBuf in) {
        return in.getByte(in.readerIndex() + TYPE_AT) == RESPONSE;
    }

    /// Whether more bytes are needed to classify the next frame.
    static boolean isTooShort(ByteBuf in) {
        int bytes = in.readableBytes();
        return bytes < Short.BYTES
                || hasMagicAt(in, 0)
                        && (bytes < HEADER_BYTES
                                || isResponse(in) && bytes < HEADER_BYTES + Short.BYTES);
    }

    /// Whether the buffer starts with a torn response, which the client failed to encode: a header
    /// with an arbitrary length field and no body, directly followed by the next frame.
    static boolean isTorn(ByteBuf in) {
        return hasMagicAt(in, 0) && isResponse(in) && hasMagicAt(in, HEADER_BYTES);
    }

    /// Skips a torn response and returns its id.
    static int skipTorn(ByteBuf in) {
        int id = in.getInt(in.readerIndex() + ID_AT);
        in.skipBytes(HEADER_BYTES);
        return id;
    }

    /// Reads a complete frame.
    ///
    /// @throws IllegalArgumentException if the frame is malformed
    static SeataFrame read(ByteBuf in) {
        int start = in.readerIndex();
        if (in.readUnsignedShort() != MAGIC) {
            throw new IllegalArgumentException("not a Seata frame: wrong magic number");
        }
        byte version = in.readByte();
        if (version != VERSION && version != VERSION_2) {
            throw new IllegalArgumentException(
                    "protocol version " + version + " is not supported, only 1 and 2 are");
        }
        int length = in.readInt();
        int headerLength = in.readUnsignedShort();
        byte type = in.readByte();
        byte serializer = in.readByte();
        byte compressor = in.readByte();
        int id = in.readInt();
        if (headerLength < HEADER_BYTES
                || headerLength > length
                || length != in.writerIndex() - start) {
            throw new IllegalArgumentException(
                    "invalid frame: total length %d, header length %d"
                            .formatted(length, headerLength));
        }
        // Skip the optional key-value pairs at the end of the header.
        in.readerIndex(start + headerLength);
        byte[] body = new byte[length - headerLength];
        in.readBytes(body);
        return new SeataFrame(type, serializer, compressor, id, body);
    }

    void write(ByteBuf out) {
        out.writeShort(MAGIC)
                .writeByte(VERSION)
                .writeInt(HEADER_BYTES + body.length)
                .writeShort(HEADER_BYTES)
                .writeByte(type)
                .writeByte(serializer)
                .writeByte(compressor)
                .writeInt(id)
                .writeBytes(body);
    }

    /// Returns the response frame for this request.
    SeataFrame toResponse(byte[] responseBody) {
        return new SeataFrame(RESPONSE, SEATA, (byte) 0, id, responseBody);
    }
}
