package io.mainstay.messaging.client;

import io.mainstay.messaging.message.FieldTable;

/// The parameters of a connection that only its protocol knows, for management APIs.
///
/// @param protocol with its version, such as `MQTT 5`
/// @param name the name that the client gave itself; may be empty
public record ClientDetails(
        String protocol, String name, int heartbeatSeconds, FieldTable properties) {}
