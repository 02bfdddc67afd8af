package io.mainstay.head.config.apollo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.head.config.ConfigCall;

import org.jspecify.annotations.Nullable;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Verifies the signatures of Apollo's clients, which cannot send a password.
///
/// An application's secrets are the lines of the document named after it in [#GROUP].
final class ApolloAccessKeys {
    static final String GROUP = "APOLLO_ACCESS_KEYS";
    static final String SCHEME = "Apollo ";

    private static final long MAX_CLOCK_SKEW_MS = 60_000;
    private static final int MAX_DOCUMENT_BYTES = 1_024;
    private static final int MIN_SECRET_CHARS = 16;

    static final String REJECTED =
            "Invalid signature: the clocks must agree within %d s, and the secret must be a line of at least %d characters in the application's document in group %s (max %d bytes)"
                    .formatted(
                            MAX_CLOCK_SKEW_MS / 1_000, MIN_SECRET_CHARS, GROUP, MAX_DOCUMENT_BYTES);

    private ApolloAccessKeys() {}

    static @Nullable Document find(DocumentReader reader, String namespace, String appId) {
        return reader.find(new DocumentKey(namespace, GROUP, appId));
    }

    static boolean isSignedWith(Document secrets, ConfigCall call, long nowMs) {
        String timestamp = call.header("Timestamp");
        if (!timestamp.matches("\\d{1,18}")
                || Math.abs(nowMs - Long.parseLong(timestamp)) > MAX_CLOCK_SKEW_MS
                || secrets.content().size() > MAX_DOCUMENT_BYTES) {
            return false;
        }
        String query = call.request().query();
        String signed =
                timestamp
                        + "\n"
                        + call.request().path()
                        + (query == null || query.isEmpty() ? "" : "?" + query);
        byte[] presented = call.header("Authorization").getBytes(UTF_8);
        return secrets.content()
                .textWithoutMark()
                .lines()
                .map(String::strip)
                .filter(secret -> secret.length() >= MIN_SECRET_CHARS && !secret.startsWith("#"))
                .map(secret -> SCHEME + secrets.key().name() + ":" + sign(secret, signed))
                .anyMatch(expected -> MessageDigest.isEqual(expected.getBytes(UTF_8), presented));
    }

    private static String sign(String secret, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), mac.getAlgorithm()));
            return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
