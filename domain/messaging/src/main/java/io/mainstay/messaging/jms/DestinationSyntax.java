package io.mainstay.messaging.jms;

import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Interprets ActiveMQ's composite destinations (`a,topic://b`) and wildcards (`a.*.>`).
public final class DestinationSyntax {
    public static final int MAX_PARTS = 64;

    private DestinationSyntax() {}

    public static boolean isComposite(JmsDestination destination) {
        return destination.name().indexOf(',') >= 0;
    }

    /// Returns the distinct parts of a composite destination, or else the destination itself.
    public static List<JmsDestination> split(JmsDestination destination) throws ClientException {
        if (!isComposite(destination)) {
            return List.of(destination);
        }
        List<JmsDestination> parts =
                Stream.of(destination.name().split(",", -1))
                        .map(String::trim)
                        .filter(part -> !part.isEmpty())
                        .map(
                                part ->
                                        Objects.requireNonNullElse(
                                                JmsDestination.ofQualifiedName(part),
                                                new JmsDestination(destination.kind(), part)))
                        .distinct()
                        .toList();
        if (parts.isEmpty() || parts.size() > MAX_PARTS) {
            throw new ClientException(
                    ClientErrors.Kind.INVALID,
                    "A composite destination has %d parts (allowed: 1 to %d)"
                            .formatted(parts.size(), MAX_PARTS));
        }
        return parts;
    }

    public static boolean hasWildcard(String name) {
        return hasWord(name, "*") || hasWord(name, ">");
    }

    public static boolean hasWord(String name, String word) {
        return name.contains(word) && ("." + name + ".").contains("." + word + ".");
    }

    /// Whether a destination stands for all queues that match it. `Consumer.A.VirtualTopic.>` does
    /// not: it is one queue for all topics that match.
    public static boolean isQueuePattern(JmsDestination destination) {
        String name = destination.name();
        return destination.kind() == JmsDestination.Kind.QUEUE
                && hasWildcard(
                        JmsClient.isVirtualTopicQueue(name) ? name.split("\\.", 3)[1] : name);
    }

    /// Whether a name matches a pattern, in which `*` is one word and `>` any number of words.
    static boolean matches(String pattern, String name) {
        String[] wanted = pattern.split("\\.", -1);
        String[] words = name.split("\\.", -1);
        for (int i = 0; i < wanted.length; i++) {
            if (wanted[i].equals(">")) {
                return true;
            }
            if (i == words.length || !(wanted[i].equals("*") || wanted[i].equals(words[i]))) {
                return false;
            }
        }
        return wanted.length == words.length;
    }
}
