/// Compares a node with a RocketMQ broker. Start at `RocketMqBench`.
@NullMarked
package io.mainstay.bench.rocketmq;

import org.jspecify.annotations.NullMarked;
