/// Streams that show topics: a stream with the argument `x-topic` holds nothing itself. What is
/// published to it becomes records of the topic, and its readers get the topic's records as
/// messages. Begin with [io.mainstay.messaging.topic.TopicStreamSession].
@NullMarked
package io.mainstay.messaging.topic;

import org.jspecify.annotations.NullMarked;
