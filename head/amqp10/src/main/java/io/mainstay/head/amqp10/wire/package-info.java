/// Frames, values and errors of AMQP 1.0, on protonj2's codec. Start at `Amqp10FrameDecoder`.
@NullMarked
package io.mainstay.head.amqp10.wire;

import org.jspecify.annotations.NullMarked;
