/// AMQP broker benchmarks. RabbitMQ's PerfTest generates the load from a separate JVM, and the
/// brokers are measured alternately within one run. Start with [AmqpBench].
@NullMarked
package io.mainstay.bench.amqp;

import org.jspecify.annotations.NullMarked;
