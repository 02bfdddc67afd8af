package io.mainstay.gateway.script;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.token.JwtRule;
import io.mainstay.gateway.token.SharedSecretRule;
import io.mainstay.gateway.token.TokenRule;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Reads the `jwt.*` arguments of a script filter. Its errors never quote a secret.
final class JwtRuleParser {

    private static final int MIN_SECRET_BYTES = 32;

    private JwtRuleParser() {}

    /// Returns `null` if the filter has no key.
    ///
    /// @param canWait whether the script can wait for the download of a JWK set
    static @Nullable JwtRule parse(ClauseArguments args, boolean canWait)
            throws BadClauseException {
        String text = args.text("jwt.secret");
        String base64 = args.text("jwt.secretBase64");
        String jwkSetUri = canWait ? args.text("jwt.jwkSetUri") : null;
        if (Stream.of(text, base64, jwkSetUri).filter(Objects::nonNull).count() > 1) {
            throw new BadClauseException(
                    "a script takes only one of jwt.secret, jwt.secretBase64 and jwt.jwkSetUri");
        }
        if (text != null) {
            return withSecret(args, text.getBytes(StandardCharsets.UTF_8));
        }
        if (base64 != null) {
            return withSecret(args, decode(base64));
        }
        if (jwkSetUri == null) {
            return null;
        }
        if (!jwkSetUri.matches("https?://[^/\\s]+.*")) {
            throw args.invalid("jwt.jwkSetUri", jwkSetUri, "http://... or https://...");
        }
        return new TokenRule(
                jwkSetUri,
                args.text("jwt.issuer", ""),
                args.texts("jwt.audiences"),
                algorithms(args, "[RPE]S(256|384|512)|EdDSA"),
                List.of());
    }

    private static JwtRule withSecret(ClauseArguments args, byte[] secret)
            throws BadClauseException {
        if (!args.flag("jwt.allowShortSecret", false) && secret.length < MIN_SECRET_BYTES) {
            throw new BadClauseException(
                    "the JWT secret has %d bytes, allowed: at least %d, or fewer with jwt.allowShortSecret: true"
                            .formatted(secret.length, MIN_SECRET_BYTES));
        }
        return new SharedSecretRule(
                secret,
                args.text("jwt.issuer", ""),
                args.texts("jwt.audiences"),
                algorithms(args, "HS(256|384|512)"),
                args.flag("jwt.requireExpiry", true));
    }

    private static List<String> algorithms(ClauseArguments args, String allowed)
            throws BadClauseException {
        List<String> names = args.texts("jwt.algorithms");
        for (String name : names) {
            if (!name.matches(allowed)) {
                throw args.invalid("jwt.algorithms", name, allowed);
            }
        }
        return names;
    }

    private static byte[] decode(String base64) throws BadClauseException {
        // Decoders disagree on an incomplete last group, and so would derive different keys.
        if (base64.length() % 4 != 0) {
            throw new BadClauseException(
                    "jwt.secretBase64 ends in an incomplete group of %d characters: pad it with '=', or remove it if the issuer ignores it, as JJWT 0.9 does"
                            .formatted(base64.length() % 4));
        }
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException malformed) {
            throw new BadClauseException("jwt.secretBase64 is not valid Base64");
        }
    }
}
