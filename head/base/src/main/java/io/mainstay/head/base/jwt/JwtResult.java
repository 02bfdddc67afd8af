package io.mainstay.head.base.jwt;

import com.nimbusds.jose.util.JSONObjectUtils;

import org.jspecify.annotations.Nullable;

import java.text.ParseException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The result of verifying a JWT.
public sealed interface JwtResult {

    /// @param claims the token's payload, a JSON object
    record Verified(String claims) implements JwtResult {

        /// Returns a claim, or `null` if it is missing or not a string.
        public @Nullable String stringClaim(String name) {
            return claim(name) instanceof String value ? value : null;
        }

        public List<String> audiences() {
            Object audience = claim("aud");
            return (audience instanceof List<?> list ? list.stream() : Stream.ofNullable(audience))
                    .map(String::valueOf)
                    .toList();
        }

        /// Returns the Unix time at which the token expires.
        public long expiryMs() {
            return claim("exp") instanceof Number seconds
                    ? TimeUnit.SECONDS.toMillis(seconds.longValue())
                    : 0;
        }

        private @Nullable Object claim(String name) {
            try {
                return JSONObjectUtils.parse(claims).get(name);
            } catch (ParseException impossible) {
                throw new IllegalStateException("The verified claims are not JSON", impossible);
            }
        }
    }

    record Rejected(String reason) implements JwtResult {}

    /// The token's signing key is not among the known keys. [JwksCache#refresh] may find it.
    record UnknownKey() implements JwtResult {}
}
