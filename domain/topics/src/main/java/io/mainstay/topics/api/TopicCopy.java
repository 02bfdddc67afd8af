package io.mainstay.topics.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import java.util.Comparator;

/// States that a topic holds retries or dead letters of another one, whose ACLs then protect it.
///
/// @param topic the [qualified name][QualifiedName] of the topic with the copies
/// @param number its [TopicView#number], which a recreated topic does not share
/// @param source the plain name of a topic in the same namespace
@Encoded
public record TopicCopy(String topic, int number, String source) implements Comparable<TopicCopy> {

    public static final FieldCodec<TopicCopy> CODEC = FieldCodec.of(TopicCopy.class);

    /// The beginnings of the names of a RocketMQ group's topics, as they are stored.
    private static final String RETRY_PREFIX = ".RETRY.";

    private static final String DEAD_LETTER_PREFIX = ".DLQ.";

    private static final Comparator<TopicCopy> ORDER =
            Comparator.comparing(TopicCopy::topic)
                    .thenComparingInt(TopicCopy::number)
                    .thenComparing(TopicCopy::source);

    public static TopicCopy of(TopicView topic, String source) {
        return new TopicCopy(topic.storedName(), topic.number(), source);
    }

    /// Returns the RocketMQ group that owns a retry or dead letter topic; empty for other topics.
    public static String groupOf(String topic) {
        if (!topic.startsWith(RETRY_PREFIX) && !topic.startsWith(DEAD_LETTER_PREFIX)) {
            return "";
        }
        return rocketMqName(topic.substring(topic.indexOf('.', 1) + 1));
    }

    /// RocketMQ allows `%` and `|` but no dot, and stored names allow the reverse.
    public static String rocketMqName(String stored) {
        return stored.replace(".-.", "|").replace('.', '%');
    }

    /// Reverses [#rocketMqName].
    public static String storedName(String rocketMqName) {
        return rocketMqName.replace('%', '.').replace("|", ".-.");
    }

    @Override
    public int compareTo(TopicCopy other) {
        return ORDER.compare(this, other);
    }
}
