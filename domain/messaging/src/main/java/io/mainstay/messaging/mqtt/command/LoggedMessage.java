package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// The location of a staged message in the log of the MQTT state's raft group.
///
/// @param address see [io.mainstay.kernel.group.PayloadStore]
/// @param bytes the length of the encoded message
@Encoded
public record LoggedMessage(long address, int bytes, int qos) {

    public static final FieldCodec<LoggedMessage> CODEC = FieldCodec.of(LoggedMessage.class);
}
