package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Logs in the users of identity providers. They are never [users][AccessControl#users]: their roles
/// come from [RoleMappings], and their names have a [prefix][SubjectKind].
///
/// Thread-safe. No method blocks, and each callback is called once, on any thread.
public interface ExternalLogins {

    /// Call it once, before clients are accepted.
    void useProviders(IdentityProviders providers);

    boolean hasTokenIssuer();

    /// Returns whether a token with these claims belongs to an external user, even if that user has no role.
    boolean isExternalToken(String issuer, List<String> audiences);

    /// Returns a number that increases when the result of [#refresh] may have changed.
    long revision();

    /// Registers a listener for changes of the [#revision]. It must be quick and must not throw.
    void onChange(Runnable changed);

    /// Returns an external user as it is now, or `null` if its access has ended.
    @Nullable Principal refresh(Principal previous);

    /// Returns whether a secret has the format of a provider's token or of a session's.
    boolean isToken(String secret);

    /// Returns whether the credentials are for a provider. Those with a local user's name never are.
    boolean isExternal(String name, String password);

    /// Checks a password, or a token in its place, without calling a provider.
    VerificationResult checkFast(String name, String password);

    /// Like [#checkFast], but never results in [VerificationResult.NotCached].
    void check(String name, String password, Consumer<VerificationResult> done);
}
