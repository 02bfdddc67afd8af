package io.mainstay.head.stomp;

import io.mainstay.head.stomp.StompDestination.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.jms.DestinationSyntax;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Reads a `destination` header as ActiveMQ does: a list of queues and topics, with wildcards.
/// RabbitMQ's other forms are taken literally, so `/amq/queue/` reaches a queue of any name.
final class ActiveMqDestinations {

    private ActiveMqDestinations() {}

    static List<StompDestination> parse(String text, boolean isSubscription)
            throws ClientException {
        Kind first = Kind.of(text);
        if (first == Kind.EXISTING_QUEUE || first == Kind.REPLY_QUEUE) {
            return List.of(StompDestination.of(first, text));
        }
        if (first == Kind.EXCHANGE) {
            return List.of(StompDestination.parse(text));
        }
        String[] parts = text.split(",", -1);
        if (parts.length > DestinationSyntax.MAX_PARTS) {
            throw StompErrors.limitReached(
                    "a list of %s destinations exceeds the limit of %s"
                            .formatted(parts.length, DestinationSyntax.MAX_PARTS));
        }
        Set<StompDestination> destinations = new LinkedHashSet<>();
        for (String part : parts) {
            StompDestination destination = StompDestination.parse(part.trim());
            if (destination.kind() == Kind.QUEUE || destination.kind() == Kind.TOPIC) {
                checkWildcards(destination, isSubscription);
            } else if (parts.length > 1) {
                throw StompErrors.unsupported(
                        "a list with other destinations than /queue/ and /topic/ ('%s')"
                                .formatted(text));
            }
            destinations.add(destination);
        }
        return List.copyOf(destinations);
    }

    private static void checkWildcards(StompDestination destination, boolean isSubscription)
            throws ClientException {
        String name = destination.key();
        if (!isSubscription && DestinationSyntax.hasWildcard(name)) {
            throw StompErrors.unsupported(
                    "a wildcard in a SEND ('%s'; a queue of that name is at /amq/queue/)"
                            .formatted(name));
        }
        if (name.startsWith(">.") || name.contains(".>.")) {
            throw StompErrors.invalid(
                    "the wildcard > must be the last word of '%s'".formatted(name));
        }
        if (isSubscription
                && destination.kind() == Kind.TOPIC
                && DestinationSyntax.hasWord(name, "#")) {
            throw StompErrors.unsupported(
                    "the word # in topic '%s' (the wildcard is >)".formatted(name));
        }
    }

    /// Returns the destination that names this queue and no other.
    static String ofQueue(String name) {
        return (name.contains(",") || DestinationSyntax.hasWildcard(name)
                                ? Kind.EXISTING_QUEUE
                                : Kind.QUEUE)
                        .prefix
                + name;
    }
}
