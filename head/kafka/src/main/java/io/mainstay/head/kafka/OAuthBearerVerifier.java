package io.mainstay.head.kafka;

import io.mainstay.access.api.ExternalLogins;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.base.jwt.JwtRequirements;
import io.mainstay.head.base.jwt.JwtResult;
import io.mainstay.platform.Clock;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import javax.security.sasl.SaslException;

/// Verifies the JWTs of SASL OAUTHBEARER (RFC 7628). Thread-safe, and never blocks.
///
/// @param keySource see [JwksCache]
/// @param userClaim the claim that names the user
/// @param isExternal whether a token with these audiences belongs to a user of the OpenID provider
record OAuthBearerVerifier(
        JwksCache keys,
        String keySource,
        JwtRequirements requirements,
        String userClaim,
        Predicate<List<String>> isExternal,
        Clock clock) {

    static final String MECHANISM = "OAUTHBEARER";

    private static final String ISSUER = "kafka.oauth-issuer";
    private static final String AUDIENCES = "kafka.oauth-audiences";
    private static final String JWKS_URL = "kafka.oauth-jwks-url";
    private static final String USER_CLAIM = "kafka.oauth-user-claim";

    private static final byte SEPARATOR = 1;

    /// Kafka's parser recurses for each field of a message.
    private static final int MAX_FIELDS = 64;

    /// It also recurses for each character of the authorization id, which is in the header.
    private static final int MAX_HEADER_BYTES = 1_024;

    sealed interface Outcome {
        /// @param expiryMs the Unix time at which the token expires
        record Verified(String user, long expiryMs) implements Outcome {}

        record Rejected(String reason) implements Outcome {}
    }

    static List<Setting> settings() {
        return List.of(
                Setting.of(
                        Type.TEXT,
                        ISSUER,
                        "",
                        "The iss claim that the JWTs of Kafka clients must have. Enables SASL OAUTHBEARER."),
                Setting.of(
                        Type.LIST,
                        AUDIENCES,
                        "",
                        "Audiences of which the JWTs of Kafka clients must have one; required with kafka.oauth-issuer."),
                Setting.of(
                        Type.TEXT,
                        JWKS_URL,
                        "",
                        "URL of the signing keys of kafka.oauth-issuer. If empty, the issuer's OpenID configuration names it."),
                Setting.of(
                        Type.TEXT,
                        USER_CLAIM,
                        "sub",
                        "The JWT claim that names the user of a Kafka client."));
    }

    static List<SettingViolation> check(SettingValues values) {
        String issuer = values.text(ISSUER);
        String url = values.text(JWKS_URL);
        boolean hasAudiences = !values.list(AUDIENCES).isEmpty();
        if (issuer.isEmpty()) {
            String orphan = hasAudiences ? AUDIENCES : JWKS_URL;
            return hasAudiences || !url.isEmpty()
                    ? violation(orphan, "is set, but " + ISSUER + " is not")
                    : List.of();
        }
        if (!hasAudiences) {
            return violation(
                    ISSUER,
                    "needs " + AUDIENCES + ", or tokens for any other service would be accepted");
        }
        if (url.isEmpty()) {
            return isHttpUrl(issuer)
                    ? List.of()
                    : violation(ISSUER, "is not an http:// or https:// URL, so set " + JWKS_URL);
        }
        return isHttpUrl(url)
                ? List.of()
                : violation(JWKS_URL, "is not an http:// or https:// URL");
    }

    private static boolean isHttpUrl(String text) {
        return text.matches("https?://[^\\s/]+\\S*");
    }

    private static List<SettingViolation> violation(String key, String problem) {
        return List.of(new SettingViolation(key, key + " " + problem));
    }

    /// Returns the node's verifier, which starts to download its keys, or `null` without an issuer.
    static @Nullable OAuthBearerVerifier start(HeadContext context) {
        SettingValues values = context.settings();
        String issuer = values.text(ISSUER);
        if (issuer.isEmpty()) {
            return null;
        }
        String keySource =
                values.text(JWKS_URL).isEmpty() ? "issuer:" + issuer : values.text(JWKS_URL);
        JwksCache keys = context.services().get(JwksCache.class);
        keys.prefetch(keySource);
        ExternalLogins external = context.services().get(ExternalLogins.class);
        return new OAuthBearerVerifier(
                keys,
                keySource,
                new JwtRequirements(issuer, values.list(AUDIENCES), List.of()),
                values.text(USER_CLAIM),
                audiences -> external.isExternalToken(issuer, audiences),
                context.platform().clock());
    }

    /// Verifies a client's initial response. Its SASL extensions are ignored, as in Kafka.
    ///
    /// @param done called once, on any thread
    void verify(byte[] message, Consumer<Outcome> done) {
        OAuthBearerClientInitialResponse response = parse(message);
        if (response == null) {
            done.accept(new Outcome.Rejected("The OAUTHBEARER message is malformed"));
            return;
        }
        JwtResult result = verify(response);
        if (result instanceof JwtResult.UnknownKey) {
            var _ =
                    keys.refresh(keySource)
                            .whenComplete(
                                    (_, _) -> done.accept(toOutcome(verify(response), response)));
        } else {
            done.accept(toOutcome(result, response));
        }
    }

    /// Returns `null` for a malformed message.
    static @Nullable OAuthBearerClientInitialResponse parse(byte[] message) {
        // The authorization id may contain the separator, but no comma.
        boolean isHeaderShort = count(message, MAX_HEADER_BYTES, (byte) ',') >= 2;
        if (!isHeaderShort || count(message, message.length, SEPARATOR) > MAX_FIELDS) {
            return null;
        }
        try {
            return new OAuthBearerClientInitialResponse(message);
        } catch (SaslException | IllegalArgumentException | KafkaException malformed) {
            return null;
        }
    }

    private static long count(byte[] message, int maxBytes, byte wanted) {
        return IntStream.range(0, Math.min(message.length, maxBytes))
                .filter(i -> message[i] == wanted)
                .count();
    }

    private JwtResult verify(OAuthBearerClientInitialResponse response) {
        return keys.verify(response.tokenValue(), keySource, requirements, clock.wallMs());
    }

    private Outcome toOutcome(JwtResult result, OAuthBearerClientInitialResponse response) {
        return switch (result) {
            case JwtResult.Rejected(String reason) -> new Outcome.Rejected(reason);
            case JwtResult.UnknownKey _ ->
                    new Outcome.Rejected("The token's signing key is unknown");
            case JwtResult.Verified token -> toOutcome(token, response.authorizationId());
        };
    }

    private Outcome toOutcome(JwtResult.Verified token, String authorizationId) {
        if (isExternal.test(token.audiences())) {
            return new Outcome.Rejected("A token with one of oidc.audiences names no local user");
        }
        String user = token.stringClaim(userClaim);
        if (user == null) {
            return new Outcome.Rejected("The token has no claim '" + userClaim + "'");
        }
        if (!authorizationId.isEmpty() && !authorizationId.equals(user)) {
            return new Outcome.Rejected("The authorization id is not the token's user");
        }
        // No clock skew is tolerated here, because the session would have expired already.
        return hasExpired(token.expiryMs())
                ? new Outcome.Rejected("The token has expired")
                : new Outcome.Verified(user, token.expiryMs());
    }

    private boolean hasExpired(long expiryMs) {
        return expiryMs <= clock.wallMs();
    }
}
