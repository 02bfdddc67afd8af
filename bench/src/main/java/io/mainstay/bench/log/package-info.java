/// Topic benchmarks that compare a Mainstay node with a Kafka broker. Start with [KafkaBench].
@NullMarked
package io.mainstay.bench.log;

import org.jspecify.annotations.NullMarked;
