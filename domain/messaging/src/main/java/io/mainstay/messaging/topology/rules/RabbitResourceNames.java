package io.mainstay.messaging.topology.rules;

/// Formats queue and exchange names as they appear in RabbitMQ's error messages.
public final class RabbitResourceNames {

    private RabbitResourceNames() {}

    public static String queue(String vhost, String name) {
        return "queue '" + name + "' in vhost '" + vhost + "'";
    }

    public static String exchange(String vhost, String name) {
        return "exchange '" + name + "' in vhost '" + vhost + "'";
    }
}
