package io.mainstay.transactions.api;

import io.mainstay.common.NamespaceName;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.TopicStreamGuard;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/// A branch address that publishes a message: `queue://exchange/routing-key?vhost=name`, or
/// `queue:///name` for a queue. Each part may be percent-encoded.
///
/// @param exchange empty for the default exchange, which routes to the queue named by the routing
///     key
public record QueueAddress(String vhost, String exchange, String routingKey) {

    public static final String SCHEME = "queue";

    /// The scheme for a payload that is a complete message with properties, as a half message
    /// is stored.
    public static final String MESSAGE_SCHEME = "message";

    private static final String SCHEME_SEPARATOR = "://";
    private static final String VHOST = "vhost=";

    public static boolean isQueueAddress(String target) {
        return target.startsWith(SCHEME + SCHEME_SEPARATOR)
                || target.startsWith(MESSAGE_SCHEME + SCHEME_SEPARATOR);
    }

    /// Parses an address in the namespace `default`.
    public static QueueAddress parse(String target) {
        return parse(target, NamespaceName.DEFAULT);
    }

    /// Parses an address. Without `vhost` it is in the virtual host that has the namespace's name,
    /// or in `/` for `default`.
    ///
    /// @throws IllegalArgumentException with a message for the client, if the address is malformed
    public static QueueAddress parse(String target, String namespace) {
        String ownVhost = namespace.equals(NamespaceName.DEFAULT) ? "/" : namespace;
        String rest =
                target.substring(target.indexOf(SCHEME_SEPARATOR) + SCHEME_SEPARATOR.length());
        int query = rest.indexOf('?');
        String path = query < 0 ? rest : rest.substring(0, query);
        String vhost = query < 0 ? "" : rest.substring(query + 1);
        int slash = path.indexOf('/');
        if (slash < 0 || !vhost.isEmpty() && !vhost.startsWith(VHOST)) {
            throw new IllegalArgumentException(
                    "Invalid queue address %s: expected queue://exchange/routing-key?vhost=name or queue:///name"
                            .formatted(target));
        }
        return new QueueAddress(
                vhost.isEmpty() ? ownVhost : percentDecode(vhost.substring(VHOST.length())),
                percentDecode(path.substring(0, slash)),
                percentDecode(path.substring(slash + 1)));
    }

    private static String percentDecode(String text) {
        // Keep a plus sign literal: this is not form encoding.
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static String percentEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /// Returns the address in the format that [#parse] reads.
    public String format(String scheme) {
        return scheme
                + SCHEME_SEPARATOR
                + percentEncode(exchange)
                + "/"
                + percentEncode(routingKey)
                + "?"
                + VHOST
                + percentEncode(vhost);
    }

    /// Returns a description for error messages.
    public String describe() {
        return exchange.isEmpty()
                ? "queue '%s' of virtual host '%s'".formatted(routingKey, vhost)
                : "exchange '%s' of virtual host '%s' with routing key '%s'"
                        .formatted(exchange, vhost, routingKey);
    }

    /// Returns the name of the exchange in permission checks, where RabbitMQ names the default one.
    public String permissionName() {
        return exchange.isEmpty() ? "amq.default" : exchange;
    }

    /// Returns whether the user's permissions in the virtual host allow publishing here, and no
    /// route leads to a Kafka topic outside its namespaces. Topic permissions apply to topic
    /// exchanges only.
    ///
    /// @param canWrite whether the user may write to the topics of a namespace
    /// @param hasAllPermissions whether a role mapping opens the virtual host to the user
    public boolean isWritableBy(
            String user, boolean hasAllPermissions, Predicate<String> canWrite, TopologyView view) {
        VhostView host = view.vhost(vhost);
        ExchangeView found = host == null ? null : host.exchange(exchange);
        return (hasAllPermissions
                        || view.isPermitted(user, vhost, Operation.WRITE, permissionName()))
                && new TopicStreamGuard(view, canWrite).findForExchange(vhost, exchange, routingKey)
                        == null
                && ((found != null && found.routing() != ExchangeView.Routing.TOPIC)
                        || view.isTopicPermitted(
                                user, vhost, exchange, Operation.WRITE, routingKey));
    }
}
