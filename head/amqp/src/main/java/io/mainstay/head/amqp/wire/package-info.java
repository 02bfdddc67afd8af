/// Encodes and decodes AMQP 0-9-1 frames and methods, without interpreting them. Start with
/// [AmqpFrameDecoder] and [AmqpMethod].
@NullMarked
package io.mainstay.head.amqp.wire;

import org.jspecify.annotations.NullMarked;
