package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

/// The providers in a node's configuration.
///
/// @param recheckMs the time for which a provider's confirmation is used
/// @param maxOutageMs the further time for which a login lasts while its provider is unreachable
public record IdentityProviders(
        IdentityProvider.@Nullable Directory directory,
        IdentityProvider.@Nullable TokenIssuer issuer,
        long recheckMs,
        long maxOutageMs) {
    public static final IdentityProviders NONE = new IdentityProviders(null, null, 0, 0);
}
