package io.mainstay.messaging.mqtt.command;

/// The location of a staged message in the log of the MQTT state's raft group.
///
/// @param address see [io.mainstay.kernel.group.PayloadStore]
/// @param bytes the length of the output of [MqttFields#writeMessage]
public record LoggedMessage(long address, int bytes, int qos) {}
