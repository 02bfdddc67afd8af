/// The commands of the MQTT state machine, their values and their encoding.
@NullMarked
package io.mainstay.messaging.mqtt.command;

import org.jspecify.annotations.NullMarked;
