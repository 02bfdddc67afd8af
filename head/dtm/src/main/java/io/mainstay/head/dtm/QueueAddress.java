package io.mainstay.head.dtm;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/// An address of messaging: `queue://exchange/routing-key?vhost=name`, or `queue:///name` for a queue. Parts may be percent-encoded.
///
/// @param exchange empty: the default one, which leads to the queue that the routing key names
record QueueAddress(String vhost, String exchange, String routingKey) {

    static final String SCHEME = "queue";

    /// The payload is a whole message with its properties, see [HalfMessageTransactions].
    static final String MESSAGE_SCHEME = "message";

    private static final String SCHEME_SEPARATOR = "://";
    private static final String VHOST = "vhost=";

    static boolean isQueueAddress(String target) {
        return target.startsWith(SCHEME + SCHEME_SEPARATOR) || target.startsWith(MESSAGE_SCHEME + SCHEME_SEPARATOR);
    }

    /// @throws IllegalArgumentException if it is none; its message is a sentence
    static QueueAddress parse(String target) {
        String rest = target.substring(target.indexOf(SCHEME_SEPARATOR) + SCHEME_SEPARATOR.length());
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
                vhost.isEmpty() ? "/" : percentDecode(vhost.substring(VHOST.length())),
                percentDecode(path.substring(0, slash)),
                percentDecode(path.substring(slash + 1)));
    }

    private static String percentDecode(String text) {
        // A plus stands for itself: this is no form.
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static String percentEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /// As [#parse] reads it.
    String format(String scheme) {
        return scheme
                + SCHEME_SEPARATOR
                + percentEncode(exchange)
                + "/"
                + percentEncode(routingKey)
                + "?"
                + VHOST
                + percentEncode(vhost);
    }

    /// For people.
    String describe() {
        return exchange.isEmpty()
                ? "queue '%s' of virtual host '%s'".formatted(routingKey, vhost)
                : "exchange '%s' of virtual host '%s' with routing key '%s'"
                        .formatted(exchange, vhost, routingKey);
    }
}
