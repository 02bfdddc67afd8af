/// Pop consumption: any member of a group receives messages from any queue, and acks each one. Start at `PopConsumers`.
///
/// The node that serves a consumer reads a cursor, reads and filters messages, and takes them with a conditional command. It holds nothing that a failover needs.
@NullMarked
package io.mainstay.rocketmq.pop;

import org.jspecify.annotations.NullMarked;
