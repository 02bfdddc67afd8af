package io.mainstay.head.stomp;

import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;

/// A `destination` header, as an exchange and a routing key. The key of a queue is its name.
///
/// @param hasSlashes whether the key was written with `/` and not `%2F`
record StompDestination(Kind kind, String exchange, String key, boolean hasSlashes) {
    enum Kind {
        QUEUE("/queue/"),
        TOPIC("/topic/"),
        EXCHANGE("/exchange/"),
        EXISTING_QUEUE("/amq/queue/"),
        REPLY_QUEUE("/reply-queue/"),
        TEMP_QUEUE("/temp-queue/");

        final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }

        static @Nullable Kind of(String destination) {
            for (Kind kind : values()) {
                if (destination.startsWith(kind.prefix)) {
                    return kind;
                }
            }
            return null;
        }
    }

    private static final Pattern PATH_WILDCARD =
            Pattern.compile("/(\\*\\*?|[#>])(/|$)|^\\*\\*(/|$)|^\\*/");

    static StompDestination parse(String text) throws ClientException {
        // As in RabbitMQ, a plain name is a queue.
        if (!text.contains("/")) {
            return parse(Kind.QUEUE.prefix + text);
        }
        Kind kind = Kind.of(text);
        if (kind == null || text.equals(kind.prefix) || text.startsWith("/exchange//")) {
            throw StompErrors.invalid(
                    "invalid destination '%s', allowed: /queue/NAME, /topic/KEY, /exchange/NAME/KEY, /amq/queue/NAME, /temp-queue/NAME, /reply-queue/NAME"
                            .formatted(text));
        }
        if (text.contains(",/")
                || text.contains("?consumer.")
                || text.startsWith("/topic/ActiveMQ.Advisory.")) {
            throw StompErrors.unsupported(
                    "a composite destination, destination option or advisory topic ('%s')"
                            .formatted(text));
        }
        return of(kind, text);
    }

    /// @param text begins with the prefix of `kind`
    static StompDestination of(Kind kind, String text) {
        String key = text.substring(kind.prefix.length());
        String exchange = kind == Kind.TOPIC ? TopicFanout.EXCHANGE : "";
        if (kind == Kind.EXCHANGE) {
            String[] parts = key.split("/", 2);
            exchange = unescape(parts[0]);
            key = parts.length == 2 ? parts[1] : "";
        }
        return new StompDestination(kind, exchange, unescape(key), key.contains("/"));
    }

    private static String unescape(String name) {
        return name.replace("%2F", "/");
    }

    private static String escape(String name) {
        return name.replace("/", "%2F");
    }

    /// Whether a subscription needs a binding.
    boolean isExchange() {
        return !exchange.isEmpty();
    }

    /// Returns the key with ActiveMQ's wildcard `>` as `#`.
    String bindingKey() throws ClientException {
        if (kind != Kind.TOPIC) {
            return key;
        }
        if (PATH_WILDCARD.matcher(key).find()) {
            throw StompErrors.invalid(
                    "topic '%s' has a path wildcard; wildcards are * and #, between dots"
                            .formatted(key));
        }
        return key.equals(">") || key.endsWith(".>")
                ? key.substring(0, key.length() - 1) + "#"
                : key;
    }

    /// Returns the destination to which a message was sent, with slashes written as in this one.
    String describe(StoredMessage message) {
        String route = hasSlashes ? message.routingKey() : escape(message.routingKey());
        String source = message.exchange();
        return switch (source) {
            case "" -> Kind.QUEUE.prefix + route;
            case TopicFanout.EXCHANGE -> Kind.TOPIC.prefix + route;
            default -> Kind.EXCHANGE.prefix + escape(source) + (route.isEmpty() ? "" : "/" + route);
        };
    }
}
