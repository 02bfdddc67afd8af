/// The replicated state of MQTT. Start with [MqttMachine]. Everything here is confined to the apply thread.
@NullMarked
package io.mainstay.messaging.mqtt.state;

import org.jspecify.annotations.NullMarked;
