/// Minimal AMQP, Kafka and ZooKeeper clients that generate traffic for the AOT training run. The
/// JVM caches what it learns, so a freshly started node serves clients with less warm-up. Used only
/// by the build. Start with [AotTrainingRun].
@NullMarked
package io.mainstay.cli.rehearsal;

import org.jspecify.annotations.NullMarked;
