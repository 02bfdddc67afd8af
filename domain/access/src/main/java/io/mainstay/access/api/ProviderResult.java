package io.mainstay.access.api;

import java.util.List;

/// What an identity provider says about a user.
public sealed interface ProviderResult {

    /// @param user [qualified][SubjectKind]
    /// @param subjects its groups or its client id, qualified
    /// @param expiresAtMs the Unix time at which the provider's token expires
    /// @param renewal the argument of [IdentityProvider#recheck]; empty if that is not possible
    record Confirmed(String user, List<String> subjects, long expiresAtMs, String renewal)
            implements ProviderResult {
        public Confirmed {
            subjects = List.copyOf(subjects);
        }

        /// Omits the renewal, which may be a secret.
        @Override
        public String toString() {
            return "Confirmed " + user + " " + subjects;
        }
    }

    /// @param reason for the client; empty if it must not learn more than that the credentials are wrong
    record Rejected(String reason) implements ProviderResult {}

    /// The provider has not decided.
    ///
    /// @param reason for the client, so without addresses
    record Unreachable(String reason) implements ProviderResult {}
}
