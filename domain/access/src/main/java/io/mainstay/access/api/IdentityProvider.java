package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// A service that knows users and their groups. Thread-safe. No method blocks, and each callback is
/// called once, on any thread.
public interface IdentityProvider {

    /// Asks whether an earlier login is still valid. The caller limits the number of pending calls.
    ///
    /// @param renewal see [ProviderResult.Confirmed]
    void recheck(String renewal, Consumer<ProviderResult> done);

    /// Verifies passwords.
    interface Directory extends IdentityProvider {
        void checkPassword(String name, String password, Consumer<ProviderResult> done);
    }

    /// Issues signed tokens.
    interface TokenIssuer extends IdentityProvider {
        /// Returns whether a token with these claims is addressed to this node.
        boolean isAddressedBy(String issuer, List<String> audiences);

        /// Verifies a token with the known keys. Returns `null` if its key is not among them.
        @Nullable ProviderResult checkTokenFast(String token);

        /// Downloads the keys if necessary.
        void checkToken(String token, Consumer<ProviderResult> done);
    }
}
