/// MQTT's topic names and filters, and how they map to routing keys and queue names.
@NullMarked
package io.mainstay.messaging.mqtt.rules;

import org.jspecify.annotations.NullMarked;
