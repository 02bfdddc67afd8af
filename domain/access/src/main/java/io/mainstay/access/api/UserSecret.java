package io.mainstay.access.api;

/// The login secret of a RabbitMQ-style user: a password, a password hash, or none.
public sealed interface UserSecret {

    /// A password of 1 to [AccessLimits#MAX_PASSWORD_LENGTH] characters. RabbitMQ allows shorter
    /// passwords than Mainstay does.
    record Password(String text) implements UserSecret {
        /// Omits the password.
        @Override
        public String toString() {
            return "a password";
        }
    }

    /// A password hash from a definitions file.
    ///
    /// @param algorithm the external name of a [HashAlgorithm]
    /// @param hash in the format of that algorithm
    record Hashed(String algorithm, String hash) implements UserSecret {
        /// Omits the hash.
        @Override
        public String toString() {
            return algorithm;
        }
    }

    /// No password: every password login fails.
    record None() implements UserSecret {}
}
