/// Implements the Kafka wire protocol by translating requests into calls to the topics domain.
/// Start with [KafkaConnection], then [KafkaRequestDispatcher].
@NullMarked
package io.mainstay.head.kafka;

import org.jspecify.annotations.NullMarked;
