/// Exposes topics as AMQP streams: individual records, without batches, transactions or leaders.
/// Also builds the dead letter records of share groups. Start with [TopicStreamAdapter].
@NullMarked
package io.mainstay.topics.stream;

import org.jspecify.annotations.NullMarked;
