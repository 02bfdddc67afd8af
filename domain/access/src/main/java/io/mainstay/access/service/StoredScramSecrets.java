package io.mainstay.access.service;

import io.mainstay.access.api.ScramSecret;
import io.mainstay.platform.Secrets;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/// Stores SCRAM secrets in the same string as the password hash, one per line after it. Replacing
/// the hash therefore replaces the secrets too, and an old password stops working everywhere.
final class StoredScramSecrets {

    private static final int SALT_BYTES = 16;

    private StoredScramSecrets() {}

    /// Returns the password hash without the SCRAM secrets.
    static String strip(String stored) {
        int end = stored.indexOf('\n');
        return end < 0 ? stored : stored.substring(0, end);
    }

    static List<ScramSecret> parse(String stored) {
        List<ScramSecret> secrets = new ArrayList<>();
        stored.lines()
                .skip(1)
                .forEach(
                        line -> {
                            ScramSecret secret = ScramSecret.parse(line);
                            if (secret != null) {
                                secrets.add(secret);
                            }
                        });
        return secrets;
    }

    static String append(String hash, List<ScramSecret> secrets) {
        StringBuilder stored = new StringBuilder(strip(hash));
        if (PasswordHasher.isMarkedWeak(hash)) {
            stored.append(PasswordHasher.WEAK_MARK);
        }
        secrets.forEach(secret -> stored.append('\n').append(secret.encode()));
        return stored.toString();
    }

    /// Derives secrets for a new password, with the same mechanisms.
    static List<ScramSecret> regenerate(String stored, String password) {
        return parse(stored).stream()
                .map(old -> derive(old.mechanism(), old.iterations(), password))
                .toList();
    }

    private static ScramSecret derive(String mechanism, int iterations, String password) {
        String hash = mechanism.substring("SCRAM-".length());
        String mac = "Hmac" + hash.replace("-", "");
        int bits = Integer.parseInt(hash.substring("SHA-".length()));
        byte[] salt = Secrets.bytes(SALT_BYTES);
        try {
            byte[] salted =
                    SecretKeyFactory.getInstance("PBKDF2With" + mac)
                            .generateSecret(
                                    new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
                            .getEncoded();
            byte[] clientKey = hmac(mac, salted, "Client Key");
            return new ScramSecret(
                    mechanism,
                    iterations,
                    salt,
                    MessageDigest.getInstance(hash).digest(clientKey),
                    hmac(mac, salted, "Server Key"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK lacks the required algorithm " + mac, e);
        }
    }

    private static byte[] hmac(String mac, byte[] key, String text)
            throws GeneralSecurityException {
        Mac hmac = Mac.getInstance(mac);
        hmac.init(new SecretKeySpec(key, mac));
        return hmac.doFinal(text.getBytes(StandardCharsets.US_ASCII));
    }
}
