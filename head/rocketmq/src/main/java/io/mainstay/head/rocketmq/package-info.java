/// Serves RocketMQ's clients. Start at [RocketMqHeadFactory].
@NullMarked
package io.mainstay.head.rocketmq;

import org.jspecify.annotations.NullMarked;
