/// MQTT's sessions on top of the queues. Start with [MqttSession], which is one connection's side of
/// a session. The replicated side is in the subpackages.
@NullMarked
package io.mainstay.messaging.mqtt;

import org.jspecify.annotations.NullMarked;
