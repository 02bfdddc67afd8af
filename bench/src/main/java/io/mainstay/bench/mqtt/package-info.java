/// The MQTT benchmark.
@NullMarked
package io.mainstay.bench.mqtt;

import org.jspecify.annotations.NullMarked;
