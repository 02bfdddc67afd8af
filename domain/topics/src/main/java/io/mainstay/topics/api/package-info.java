/// The API that protocol heads and other domains use to manage topics and to append and read
/// records by offset. Start with [TopicStore].
@NullMarked
package io.mainstay.topics.api;

import org.jspecify.annotations.NullMarked;
