package io.mainstay.access.service;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;

import io.mainstay.access.api.HashAlgorithm;
import io.mainstay.access.api.UserSecret;
import io.mainstay.platform.Secrets;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/// Hashes and verifies passwords with Argon2id, using the minimum of OWASP's Password Storage Cheat
/// Sheet: 19 MiB, 2 iterations, 1 lane.
///
/// A stored hash can also be [#NONE], or one imported from a definitions file, stored as
/// `algorithm:hash`. Any of them may be followed by [StoredScramSecrets].
final class PasswordHasher {

    /// Stored instead of a hash for a user without a password. Matches no password.
    static final String NONE = "none:";

    /// Follows the hash of a weak password, so that a new password removes it. Earlier releases
    /// ignore the line.
    static final String WEAK_MARK = "\nweak";

    private static final int MEMORY_KIB = HashAlgorithm.ARGON_2_MEMORY_KIB;
    private static final int ROUNDS = 2;
    private static final int LANES = 1;
    private static final int HASH_BYTES = 32;
    private static final int SALT_BYTES = 16;
    private static final String ARGON_2_PREFIX = "$argon2";

    private PasswordHasher() {}

    static boolean isMarkedWeak(String stored) {
        return stored.contains(WEAK_MARK);
    }

    static String hash(String password) {
        return Password.hash(password)
                .addSalt(Secrets.bytes(SALT_BYTES))
                .with(Argon2Function.getInstance(MEMORY_KIB, ROUNDS, LANES, HASH_BYTES, Argon2.ID))
                .getResult();
    }

    /// Converts a hash from a definitions file to its stored format.
    static String toStored(HashAlgorithm algorithm, String hash) {
        return algorithm == HashAlgorithm.ARGON_2 ? hash : algorithm.externalName() + ":" + hash;
    }

    /// Converts a stored hash to the format of definitions files. Empty if the user has no
    /// password.
    static Optional<UserSecret.Hashed> toExported(String stored) {
        String storedHash = StoredScramSecrets.strip(stored);
        if (storedHash.equals(NONE)) {
            return Optional.empty();
        }
        if (isArgon2(storedHash)) {
            return Optional.of(
                    new UserSecret.Hashed(HashAlgorithm.ARGON_2.externalName(), storedHash));
        }
        int colon = storedHash.indexOf(':');
        return Optional.of(
                new UserSecret.Hashed(
                        storedHash.substring(0, colon), storedHash.substring(colon + 1)));
    }

    /// Returns whether a stored hash is Argon2. Any other hash is replaced once the password is
    /// known.
    static boolean isArgon2(String storedHash) {
        return storedHash.startsWith(ARGON_2_PREFIX);
    }

    /// Returns whether `password` matches `stored`, which this or an older version of this class
    /// produced.
    static boolean matches(String password, String stored) {
        String storedHash = StoredScramSecrets.strip(stored);
        if (isArgon2(storedHash)) {
            return Password.check(password, storedHash)
                    .with(Argon2Function.getInstanceFromHash(storedHash));
        }
        int colon = storedHash.indexOf(':');
        HashAlgorithm algorithm = HashAlgorithm.of(storedHash.substring(0, Math.max(0, colon)));
        return algorithm != null && matches(password, algorithm, storedHash.substring(colon + 1));
    }

    private static boolean matches(String password, HashAlgorithm algorithm, String hash) {
        byte[] decoded = Base64.getDecoder().decode(hash);
        byte[] expected = Arrays.copyOfRange(decoded, HashAlgorithm.SALT_BYTES, decoded.length);
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm.digest());
            digest.update(decoded, 0, HashAlgorithm.SALT_BYTES);
            byte[] actual = digest.digest(password.getBytes(StandardCharsets.UTF_8));
            return MessageDigest.isEqual(expected, actual);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "The JDK lacks the required algorithm " + algorithm.digest(), e);
        }
    }
}
