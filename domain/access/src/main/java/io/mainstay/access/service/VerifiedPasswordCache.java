package io.mainstay.access.service;

import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.concurrent.ConcurrentHashMap;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Caches verified passwords, so that a client that sends its password with every heartbeat costs
/// only one hash.
///
/// An entry holds an HMAC under a per-process key, never the password, together with the hash that
/// the password matched. The entry stops matching once the user's hash changes or the user is
/// removed. The cache therefore needs no invalidation, and cannot race with a change. Thread-safe.
///
/// @param <V> the hash, or a provider's confirmation
final class VerifiedPasswordCache<V> {

    /// When the cache reaches this size it is cleared, which costs one hash per active client.
    static final int MAX_ENTRIES = 10_000;

    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key = new SecretKeySpec(Secrets.bytes(32), ALGORITHM);
    private final ConcurrentHashMap<String, V> verified = new ConcurrentHashMap<>();

    @Nullable V get(String user, String password) {
        return verified.get(digest(user, password));
    }

    void put(String user, String password, V proof) {
        if (verified.size() >= MAX_ENTRIES) {
            verified.clear();
        }
        verified.put(digest(user, password), proof);
    }

    private String digest(String user, String password) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(user.getBytes(StandardCharsets.UTF_8));
            // This byte never occurs in UTF-8, so it separates user and password unambiguously.
            mac.update((byte) 0xff);
            return HexFormat.of().formatHex(mac.doFinal(password.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK lacks the required algorithm " + ALGORITHM, e);
        }
    }
}
