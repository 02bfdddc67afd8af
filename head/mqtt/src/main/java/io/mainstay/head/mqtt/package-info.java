/// MQTT 3.1.1 and 5 over TCP and WebSocket. [MqttConnection] translates packets to the domain's
/// session.
@NullMarked
package io.mainstay.head.mqtt;

import org.jspecify.annotations.NullMarked;
