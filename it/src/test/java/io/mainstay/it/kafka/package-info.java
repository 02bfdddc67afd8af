/// Tests Kafka's clients against a real node. Start with [KafkaClientsTest].
@NullMarked
package io.mainstay.it.kafka;

import org.jspecify.annotations.NullMarked;
