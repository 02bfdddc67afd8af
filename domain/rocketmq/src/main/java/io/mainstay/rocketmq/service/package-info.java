/// Plugs the RocketMQ broker into a node.
@NullMarked
package io.mainstay.rocketmq.service;

import org.jspecify.annotations.NullMarked;
