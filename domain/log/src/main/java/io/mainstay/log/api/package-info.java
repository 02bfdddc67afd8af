/// What heads and other domains may ask of the log: topics, and records by offset. Start with
/// [TopicStore].
@NullMarked
package io.mainstay.log.api;

import org.jspecify.annotations.NullMarked;
