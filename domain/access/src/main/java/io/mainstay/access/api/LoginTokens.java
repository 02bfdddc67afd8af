package io.mainstay.access.api;

import java.util.function.Consumer;

/// Issues and verifies the expiring tokens of protocols that log in with a separate request.
///
/// A token is signed instead of stored, so it is valid on every node and after a restart. It becomes
/// invalid when its user is removed or gets a password. Thread-safe; nothing blocks.
public interface LoginTokens {

    /// Returns false for a user that has sent a token as its password. It gets that token back, so that its expiry applies.
    static boolean canIssue(Principal user) {
        return !(user.external() instanceof ExternalIdentity external)
                || external.login().equals(user.name());
    }

    /// Issues a token for a user whose password has just been verified.
    ///
    /// @param issued called on any thread
    /// @param unavailable gets an error message instead, if the cluster has no signing key yet and cannot store one
    void issue(
            String user, long expiresAtMs, Consumer<String> issued, Consumer<String> unavailable);

    VerificationResult verify(String token, long nowMs);
}
