/// Topic-backed streams. A stream with the argument `x-topic` stores nothing itself: published
/// messages become records of the topic, and its consumers receive the topic's records as messages.
/// Start with [TopicStreamSession].
@NullMarked
package io.mainstay.messaging.topic;

import org.jspecify.annotations.NullMarked;
