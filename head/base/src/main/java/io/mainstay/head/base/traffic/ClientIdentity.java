package io.mainstay.head.base.traffic;

/// The login and the self-reported name of a connection. Unknown fields are empty.
///
/// @param namespace the namespace that it uses; empty if it uses a virtual host
/// @param name such as Kafka's `client.id`, AMQP's connection name or HTTP's `User-Agent`
/// @param reference the id under which the admin API has details: that of a messaging connection or a ZooKeeper session
public record ClientIdentity(
        String user, String namespace, String vhost, String name, String reference) {

    static final ClientIdentity UNKNOWN = new ClientIdentity("", "", "", "", "");

    static final String ELLIPSIS = "…";

    private static final int MAX_NAME_CHARS = 255;

    public ClientIdentity {
        name = truncate(name);
    }

    static String truncate(String name) {
        return name.length() <= MAX_NAME_CHARS
                ? name
                : name.substring(0, MAX_NAME_CHARS - 1) + ELLIPSIS;
    }
}
