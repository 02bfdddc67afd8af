package io.mainstay.head.amqp10.wire;

import java.nio.ByteBuffer;

/// A unit of a client's input.
///
/// ```
/// +----------+-----------------+----------+-------------+-----------+--------------+---------
/// | size (4) | data offset (1) | type (1) | channel (2) | extension | performative | payload
/// +----------+-----------------+----------+-------------+-----------+--------------+---------
/// ```
public sealed interface Amqp10Frame {

    int HEADER_BYTES = 8;

    /// The max frame size of an open connection, as in RabbitMQ.
    int MAX_BYTES = 131_072;

    /// The frame size that every peer must accept.
    int MIN_MAX_BYTES = 512;

    /// The eight bytes that start the SASL layer, and then the AMQP layer.
    record ProtocolHeader(long bytes) implements Amqp10Frame {
        public static final ProtocolHeader SASL = new ProtocolHeader(0x414d5150_03010000L);
        public static final ProtocolHeader AMQP = new ProtocolHeader(0x414d5150_00010000L);
    }

    /// @param bytes the performative and the payload, on the heap
    record Body(boolean isSasl, int channel, ByteBuffer bytes) implements Amqp10Frame {}

    /// Input that is no frame. Nothing follows it.
    record Malformed(String reason) implements Amqp10Frame {}
}
