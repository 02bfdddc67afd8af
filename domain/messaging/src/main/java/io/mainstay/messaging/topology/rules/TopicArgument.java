package io.mainstay.messaging.topology.rules;

import io.mainstay.common.NamespaceName;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/// The `x-topic` argument of a topic-backed stream. The stream must be named after its topic, so
/// that a permission for a name is unambiguous: `orders` is the whole topic `orders`, and
/// `orders-2` is its partition 2.
public final class TopicArgument {

    public static final String NAME = "x-topic";

    /// The virtual host whose streams expose the topics of the namespace `default`.
    private static final String VHOST = "/";

    private static final int MAX_DIGITS = 5;

    private TopicArgument() {}

    /// Returns the partition that a topic-backed stream exposes, or -1 for all partitions.
    public static int partition(String stream, String topic) {
        return stream.equals(topic) ? -1 : Integer.parseInt(stream.substring(topic.length() + 1));
    }

    /// Validates the declaration of a topic-backed stream. Returns an error message, or `null` if
    /// it is valid.
    static @Nullable String validate(DeclareQueue request) {
        Object topic = request.arguments().get(NAME);
        if (topic == null) {
            return null;
        }

        String name = request.name();
        return name.equals(topic) || isPartitionName(name, topic + "-")
                ? null
                : "the stream must be named after its topic, '%1$s', or after a partition, such as '%1$s-0'"
                        .formatted(topic);
    }

    /// Returns whether the streams of a virtual host can expose topics. Each namespace has one such
    /// virtual host, so that the permissions in only one grant access to its topics.
    static boolean hasTopics(String vhost, Predicate<String> hasNamespace) {
        return vhost.equals(VHOST)
                || (!vhost.equals(NamespaceName.DEFAULT) && hasNamespace.test(vhost));
    }

    private static boolean isPartitionName(String name, String prefix) {
        String number = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
        return !number.isEmpty()
                && number.length() <= MAX_DIGITS
                && number.chars().allMatch(digit -> digit >= '0' && digit <= '9')
                && (number.length() == 1 || number.charAt(0) != '0');
    }
}
