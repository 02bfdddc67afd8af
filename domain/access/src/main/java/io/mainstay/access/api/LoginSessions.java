package io.mainstay.access.api;

import io.mainstay.common.Result;

import java.time.Duration;
import java.util.function.Consumer;

/// The sessions of the console and the CLI. A session is valid on every node, and survives restarts. That of a local
/// user ends when the user changes. Thread-safe; each callback is called once, on any thread.
///
/// If the cluster cannot store a local user's session, this node keeps it in memory. An operator can
/// therefore sign in without a quorum.
public interface LoginSessions {
    Duration LIFETIME = Duration.ofHours(12);

    /// @param token the secret that identifies the session
    record Opened(String token, Principal user) {
        /// Omits the token.
        @Override
        public String toString() {
            return "Session of " + user.name();
        }
    }

    /// Returns a name that is the same on all nodes, and differs between clusters.
    String scope();

    /// Opens a session for a user that has just authenticated.
    void open(Principal user, Consumer<Result<Opened>> done);

    /// Returns the principal that [#open(ProviderResult.Confirmed, Consumer)] would give, or
    /// [VerificationResult.Denied].
    VerificationResult admit(ProviderResult.Confirmed user);

    /// Opens a session that lasts while the provider keeps confirming the user.
    void open(ProviderResult.Confirmed user, Consumer<Result<Opened>> done);

    /// Returns [VerificationResult.NotCached] if this node does not know the session, perhaps not yet.
    VerificationResult checkFast(String token);

    /// Like [#checkFast], but first waits for the sessions that other nodes have opened.
    void check(String token, Consumer<VerificationResult> done);

    /// Succeeds also if there is no such session.
    void close(String token, Consumer<Result<Result.Empty>> done);
}
