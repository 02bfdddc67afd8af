package io.mainstay.head.amqp10.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.client.ClientException;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Objects;
import java.util.function.Predicate;

/// The address of a link's terminus, or of a message.
public sealed interface NodeAddress {

    String QUEUES = "/queues/";
    String EXCHANGES = "/exchanges/";

    String TOPIC_PREFIX = "topic://";

    String exchange();

    String routingKey();

    /// `/queues/NAME`: a queue that must exist.
    record Queue(String name) implements NodeAddress {
        @Override
        public String exchange() {
            return "";
        }

        @Override
        public String routingKey() {
            return name;
        }
    }

    /// `/exchanges/NAME` or `/exchanges/NAME/KEY`.
    record Exchange(String exchange, String routingKey) implements NodeAddress {}

    /// `/exchange/NAME/KEY` or `/topic/KEY`, which may also be a source.
    ///
    /// @param key `null` if each message has it as its subject
    record DeprecatedRoute(String exchange, @Nullable String key) implements NodeAddress {
        @Override
        public String routingKey() {
            return Objects.requireNonNullElse(key, "");
        }
    }

    /// A plain name, or one with a prefix such as `topic://`, which follows the conventions of JMS.
    record Jms(JmsDestination destination) implements NodeAddress {
        @Override
        public String exchange() {
            return destination.exchange();
        }

        @Override
        public String routingKey() {
            return destination.routingKey();
        }
    }

    /// @param type the type of a plain name; a queue if `null`
    static NodeAddress parse(String text, @Nullable JmsNodeType type) throws ClientException {
        // ActiveMQ's prefixes override a capability or an annotation.
        if (JmsDestination.ofQualifiedName(text) instanceof JmsDestination prefixed) {
            JmsDestination named = JmsDestination.ofQueue(prefixed.name());
            JmsDestination destination = named.isTemporary() ? named : prefixed;
            checkLength(destination.routingKey());
            return new Jms(destination);
        }
        if (!text.isEmpty() && !text.startsWith("/")) {
            return new Jms(
                    Objects.requireNonNullElse(type, JmsNodeType.QUEUE)
                            .destination(checkLength(text)));
        }
        String[] parts = text.split("/", 5);
        if (text.startsWith(QUEUES) && parts.length == 3 && !parts[2].isEmpty()) {
            return new Queue(decode(parts[2]));
        }
        if (text.startsWith(EXCHANGES) && parts.length <= 4 && !parts[2].isEmpty()) {
            return new Exchange(decode(parts[2]), parts.length == 4 ? decode(parts[3]) : "");
        }
        throw Amqp10Exception.invalidField(
                "Invalid address '%s' (allowed: /queues/QUEUE, /exchanges/EXCHANGE, /exchanges/EXCHANGE/KEY, queue://QUEUE, topic://TOPIC, or a name without a leading slash)"
                        .formatted(text));
    }

    /// Escapes an address with a prefix if it is the name of a queue, which then takes precedence.
    static String preferExisting(
            String text, @Nullable JmsNodeType type, Predicate<JmsDestination> exists) {
        if (JmsDestination.ofQualifiedName(text) == null) {
            return text;
        }
        JmsDestination literal =
                Objects.requireNonNullElse(type, JmsNodeType.QUEUE).destination(text);
        return exists.test(literal) ? literal.qualifiedName() : text;
    }

    /// Like [#parse], but also accepts the forms that RabbitMQ 4 has deprecated.
    static NodeAddress parseTerminus(String text, @Nullable JmsNodeType type)
            throws ClientException {
        if (text.equals("/queue")) {
            return new DeprecatedRoute("", null);
        }
        String[] parts = text.split("/", 5);
        if (parts.length == 3 && text.startsWith("/queue/") && !parts[2].isEmpty()) {
            return new Jms(JmsDestination.ofQueue(unescape(parts[2])));
        }
        if (parts.length == 4 && text.startsWith("/amq/queue/")) {
            return new Queue(unescape(parts[3]));
        }
        if (parts.length == 3 && text.startsWith("/topic/")) {
            return new DeprecatedRoute("amq.topic", unescape(parts[2]));
        }
        if (parts.length <= 4 && text.startsWith("/exchange/")) {
            return new DeprecatedRoute(
                    unescape(parts[2]), parts.length == 4 ? unescape(parts[3]) : null);
        }
        return parse(text, type);
    }

    private static String unescape(String segment) throws Amqp10Exception {
        return checkLength(segment.replace("%2F", "/"));
    }

    /// Returns the address for a JMS client. A name that begins with a prefix gets another one.
    static String formatJms(JmsDestination destination) {
        String name = destination.routingKey();
        if (JmsDestination.ofQualifiedName(name) != null) {
            return destination.qualifiedName();
        }
        return name;
    }

    /// Returns RabbitMQ's address for a route.
    static String format(String exchange, String routingKey) {
        return (exchange.isEmpty() ? QUEUES : EXCHANGES + encode(exchange) + "/")
                + encode(routingKey);
    }

    static String encode(String name) {
        return URLEncoder.encode(name, UTF_8).replace("+", "%20");
    }

    /// Decodes a percent-encoded name or routing key.
    static String decode(String segment) throws Amqp10Exception {
        try {
            return checkLength(URLDecoder.decode(segment.replace("+", "%2B"), UTF_8));
        } catch (IllegalArgumentException malformed) {
            throw Amqp10Exception.invalidField(
                    "Invalid percent-encoding in '%s'".formatted(segment));
        }
    }

    static String checkLength(String name) throws Amqp10Exception {
        if (!FieldValues.isShort(name)) {
            throw Amqp10Exception.invalidField(
                    "Name or routing key is longer than 255 bytes: '%s'".formatted(name));
        }
        return name;
    }
}
