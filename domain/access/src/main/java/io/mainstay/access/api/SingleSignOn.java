package io.mainstay.access.api;

import io.mainstay.common.Result;

import java.net.URI;
import java.util.function.Consumer;

/// The interactive logins at the OpenID provider. A node keeps no state between their steps, so any node can
/// serve each. Registered only if there is a provider.
///
/// Thread-safe. No method blocks, and each callback is called once, on any thread.
public interface SingleSignOn {

    enum Failure implements Result.Reason {
        /// The provider or this node has refused the login.
        REJECTED(Result.Kind.INVALID, "login-refused"),
        /// The user has not confirmed the device's code yet.
        PENDING(Result.Kind.CONFLICT, "authorization-pending"),
        /// Like [#PENDING], and the device must poll less often.
        SLOW_DOWN(Result.Kind.CONFLICT, "slow-down"),
        UNREACHABLE(Result.Kind.UNAVAILABLE, "identity-provider");

        private final Result.Kind kind;
        private final String code;

        Failure(Result.Kind kind, String code) {
            this.kind = kind;
            this.code = code;
        }

        @Override
        public Result.Kind kind() {
            return kind;
        }

        @Override
        public String code() {
            return code;
        }
    }

    /// @param url the provider's page that the browser opens
    /// @param state must equal the parameter with which the browser returns
    /// @param verifier PKCE's secret, which the browser keeps for [#redeem]
    record Authorization(String url, String state, String verifier) {}

    /// @param url the provider's page at which the user enters `userCode`
    record DeviceGrant(
            String deviceCode,
            String userCode,
            String url,
            long intervalSeconds,
            long expiresInSeconds) {}

    /// Begins the authorization code flow.
    void authorize(URI redirectUri, Consumer<Result<Authorization>> done);

    void redeem(
            String code,
            String verifier,
            URI redirectUri,
            Consumer<Result<ProviderResult.Confirmed>> done);

    /// Begins the device flow (RFC 8628).
    void authorizeDevice(Consumer<Result<DeviceGrant>> done);

    void redeemDevice(String deviceCode, Consumer<Result<ProviderResult.Confirmed>> done);
}
