/// Order processing with stock Spring Kafka, without Mainstay on the class path.
///
/// One program runs as order, payment or notification, selected by its profiles. Start with
/// [OrdersApplication].
@NullMarked
package io.mainstay.example.kafka;

import org.jspecify.annotations.NullMarked;
