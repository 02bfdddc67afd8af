package io.mainstay.server.identity;

import com.nimbusds.jose.util.JSONObjectUtils;

import io.mainstay.access.api.ProviderResult;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.base.jwt.JwtRequirements;
import io.mainstay.head.base.jwt.JwtResult;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Verifies the access tokens and ID tokens of the OpenID provider. Thread-safe.
final class OpenIdTokenVerifier {

    /// Bounds the time for which a removed user keeps its access. A day is common, and clocks differ.
    private static final Duration MAX_LIFETIME = Duration.ofHours(25);

    private static final String UNKNOWN_KEY = "The token's signing key is unknown";

    private final JwksCache keys;
    private final String keySource;
    private final JwtRequirements accessTokens;
    private final JwtRequirements idTokens;
    private final ClaimReader claims;
    private final Clock clock;

    OpenIdTokenVerifier(SettingValues values, JwksCache keys, ClaimReader claims, Clock clock) {
        String issuer = values.text(IdentitySettings.ISSUER);
        this.keys = keys;
        this.keySource = "issuer:" + issuer;
        this.accessTokens =
                new JwtRequirements(issuer, values.list(IdentitySettings.AUDIENCES), List.of());
        this.idTokens =
                new JwtRequirements(
                        issuer, List.of(values.text(IdentitySettings.CLIENT_ID)), List.of());
        this.claims = claims;
        this.clock = clock;
        keys.prefetch(keySource);
    }

    boolean isAddressedBy(String issuer, List<String> audiences) {
        return accessTokens.issuer().equals(issuer)
                && !Collections.disjoint(accessTokens.audiences(), audiences);
    }

    /// Never blocks. Returns `null` if the token's key is not known.
    @Nullable ProviderResult checkAccessToken(String token) {
        if (accessTokens.audiences().isEmpty()) {
            return new ProviderResult.Rejected(
                    "This node accepts no access tokens: oidc.audiences is not set");
        }
        long nowMs = clock.wallMs();
        return switch (keys.verify(token, keySource, accessTokens, nowMs)) {
            case JwtResult.UnknownKey _ -> null;
            case JwtResult.Rejected(String reason) -> new ProviderResult.Rejected(reason);
            case JwtResult.Verified verified ->
                    verified.expiryMs() - nowMs > MAX_LIFETIME.toMillis()
                            ? new ProviderResult.Rejected("The token is valid for more than a day")
                            : claims.readAccessToken(claimsOf(verified), verified.expiryMs());
        };
    }

    /// Checks a token after the next download of the keys. Never blocks.
    ///
    /// @param isReachable whether the provider responds, so that an unknown key is not its own
    void checkAccessToken(
            String token, BooleanSupplier isReachable, Consumer<ProviderResult> done) {
        var _ =
                keys.refresh(keySource)
                        .whenComplete(
                                (_, _) ->
                                        done.accept(
                                                checkAccessToken(token)
                                                                instanceof ProviderResult known
                                                        ? known
                                                        : unknownKey(isReachable.getAsBoolean())));
    }

    private static ProviderResult unknownKey(boolean isReachable) {
        return isReachable
                ? new ProviderResult.Rejected(UNKNOWN_KEY)
                : new ProviderResult.Unreachable(
                        UNKNOWN_KEY + ", and the OpenID provider is unavailable");
    }

    /// Blocks.
    ///
    /// @throws IOException if it is invalid, although the provider itself has sent it
    JwtResult.Verified verifyIdToken(String token) throws IOException {
        JwtResult result = keys.verify(token, keySource, idTokens, clock.wallMs());
        if (result instanceof JwtResult.UnknownKey) {
            keys.refresh(keySource).join();
            result = keys.verify(token, keySource, idTokens, clock.wallMs());
        }
        return switch (result) {
            case JwtResult.Verified verified -> verified;
            case JwtResult.Rejected(String reason) ->
                    throw new IOException("its ID token is invalid: " + reason);
            case JwtResult.UnknownKey _ ->
                    throw new IOException("its ID token is invalid: " + UNKNOWN_KEY);
        };
    }

    static Map<String, Object> claimsOf(JwtResult.Verified token) {
        try {
            return JSONObjectUtils.parse(token.claims());
        } catch (ParseException impossible) {
            throw new IllegalStateException("The verified claims are not JSON", impossible);
        }
    }
}
