package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.regex.Pattern;

/// The algorithm of a password hash in a definitions file. A RabbitMQ hash is the base64 of a
/// 4-byte salt followed by the digest of salt and password. Such a hash is verified as it is, and
/// replaced by an Argon2id hash at the first login.
public enum HashAlgorithm {
    SHA_256("rabbit_password_hashing_sha256", "SHA-256", 32),
    SHA_512("rabbit_password_hashing_sha512", "SHA-512", 64),
    MD_5("rabbit_password_hashing_md5", "MD5", 16),
    /// Mainstay's own algorithm, used in exported definitions. An import accepts only the
    /// parameters that this node uses, because they determine the memory cost.
    ARGON_2("mainstay_argon2id", "", 0);

    public static final int SALT_BYTES = 4;

    /// The memory cost of new Argon2id hashes. The system property exists for test JVMs, which run
    /// without the optimizing compiler and would need 0.3 s for each hash.
    public static final int ARGON_2_MEMORY_KIB =
            Integer.getInteger("mainstay.test.argon2-kib", 19 * 1024);

    private static final Pattern ARGON_2_FORMAT =
            Pattern.compile(
                    "\\$argon2id\\$v=19\\$m="
                            + ARGON_2_MEMORY_KIB
                            + ",t=2,p=1\\$[A-Za-z0-9+/]{22}\\$[A-Za-z0-9+/]{43}");

    private final String externalName;
    private final String digest;
    private final int digestBytes;

    HashAlgorithm(String externalName, String digest, int digestBytes) {
        this.externalName = externalName;
        this.digest = digest;
        this.digestBytes = digestBytes;
    }

    /// Returns the name used in definitions files.
    public String externalName() {
        return externalName;
    }

    /// Returns the JDK's name of the digest; empty for Argon2id.
    public String digest() {
        return digest;
    }

    /// Returns the algorithm with that name, or `null`.
    public static @Nullable HashAlgorithm of(String externalName) {
        for (HashAlgorithm algorithm : values()) {
            if (algorithm.externalName.equals(externalName)) {
                return algorithm;
            }
        }
        return null;
    }

    /// Detects the algorithm from the format of a hash, for definitions that do not name one.
    /// Returns `null` if no format matches.
    public static @Nullable HashAlgorithm detect(String hash) {
        for (HashAlgorithm algorithm : values()) {
            if (algorithm.matchesFormat(hash)) {
                return algorithm;
            }
        }
        return null;
    }

    /// Returns whether `hash` has the format of this algorithm.
    public boolean matchesFormat(String hash) {
        if (this == ARGON_2) {
            return ARGON_2_FORMAT.matcher(hash).matches();
        }
        if (hash.length() > 2 * (SALT_BYTES + 64)) {
            return false;
        }
        try {
            return Base64.getDecoder().decode(hash).length == SALT_BYTES + digestBytes;
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }
}
