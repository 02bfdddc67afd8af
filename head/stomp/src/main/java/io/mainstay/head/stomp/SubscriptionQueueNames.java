package io.mainstay.head.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.Secrets;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;

/// Names the queue of a subscription to a topic or an exchange.
final class SubscriptionQueueNames {
    private static final String PREFIX = "stomp-subscription-";

    // Tags of Erlang's external term format.
    private static final byte[] PAIR = {(byte) 131, 104, 2};
    private static final byte EMPTY_STRING = 106;
    private static final byte STRING = 107;

    private SubscriptionQueueNames() {}

    static String random() {
        return PREFIX + Secrets.text(16);
    }

    /// Returns the name that RabbitMQ derives, so that a durable subscription finds its queue after a migration.
    static String durable(String key, String id) {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            digest.update(PAIR);
            for (String part : List.of(key, id)) {
                byte[] bytes = part.getBytes(UTF_8);
                digest.update(
                        bytes.length == 0
                                ? new byte[] {EMPTY_STRING}
                                : new byte[] {
                                    STRING, (byte) (bytes.length >> 8), (byte) bytes.length
                                });
                digest.update(bytes);
            }
            return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK has no MD5", e);
        }
    }
}
