/// Admin API routes for RocketMQ. Start with [RocketMqRoutes].
@NullMarked
package io.mainstay.head.http.rocketmq;

import org.jspecify.annotations.NullMarked;
