/// The messages, requests and results that RocketMQ's protocol heads exchange with the domain.
@NullMarked
package io.mainstay.rocketmq.api;

import org.jspecify.annotations.NullMarked;
