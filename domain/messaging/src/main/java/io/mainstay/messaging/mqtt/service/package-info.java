/// Runs the MQTT state machine: each node's writes and reads, and the leader's work. Start with [MqttStore].
@NullMarked
package io.mainstay.messaging.mqtt.service;

import org.jspecify.annotations.NullMarked;
