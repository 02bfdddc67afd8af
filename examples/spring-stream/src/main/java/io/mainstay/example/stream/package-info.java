/// Order processing with stock Spring Cloud Stream and its RabbitMQ binder, without Mainstay on the
/// class path.
///
/// One program runs as order or payment, selected by its profile. Start with [StreamApplication];
/// destinations, groups and partitions are in `application.yml`.
@NullMarked
package io.mainstay.example.stream;

import org.jspecify.annotations.NullMarked;
