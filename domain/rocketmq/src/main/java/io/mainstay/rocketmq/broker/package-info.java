/// RocketMQ's broker, independent of a wire protocol. It has no replicated state of its own: messages, offsets and locks are stored by the topics domain.
///
/// Start at [BrokerSession], which authorizes every request. A request throws, or fails with, a `BrokerException`. Nothing blocks, and futures complete on any thread.
@NullMarked
package io.mainstay.rocketmq.broker;

import org.jspecify.annotations.NullMarked;
