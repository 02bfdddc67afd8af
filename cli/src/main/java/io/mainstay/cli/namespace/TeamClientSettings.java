package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;

import org.jspecify.annotations.Nullable;

import java.net.URI;

/// Describes how a team's application logs in at each listener. The CLI cannot depend on the heads, so
/// `ProtocolListsTest` checks this list against their descriptions.
public record TeamClientSettings(String team, String user) {

    /// Returns `null` for a listener that the team commands omit.
    public @Nullable String forListener(String listener, URI url) {
        // A wildcard address is no address to connect to.
        boolean isWildcard = String.valueOf(url.getHost()).matches("0\\.0\\.0\\.0|\\[[0:]+]");
        String address = (isWildcard ? "HOST" : url.getHost()) + ":" + url.getPort();
        String withLogin =
                url.getScheme() + "://" + AdminClient.encodeSegment(user) + ":PASSWORD@" + address;
        return switch (listener.replaceFirst("-tls$", "")) {
            case "eureka" -> withLogin + "/eureka";
            case "spring-config", "redis" -> withLogin;
            case "amqp", "amqps" -> withLogin + "/" + team;
            case "dtm" -> withLogin + "/api/dtmsvr";
            case "grpc", "dtm-grpc" -> address + " with Basic credentials, or TOKEN as Bearer";
            case "kafka" -> address + " with SASL PLAIN, user " + user + " and PASSWORD";
            case "zookeeper" ->
                    address + " with addAuthInfo(\"digest\", \"" + user + ":PASSWORD\")";
            case "nacos", "etcd", "openwire", "stomp", "mqtt" ->
                    address + " with username " + user + " and PASSWORD";
            case "consul" -> address + " with TOKEN as the ACL token";
            case "seata" -> address + " with seata.access-key=TOKEN and any seata.secret-key";
            default -> null;
        };
    }
}
