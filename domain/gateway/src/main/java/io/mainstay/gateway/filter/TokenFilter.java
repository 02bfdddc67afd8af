package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.token.TokenRule;
import io.mainstay.gateway.token.TokenVerdict;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The `RequireToken` filter: admits only requests with a valid signed JWT (`Authorization: Bearer
/// …`). An application's `spring.security.oauth2.resourceserver.jwt` settings apply to all routes
/// except those with the metadata `require-token: false`.
public record TokenFilter(TokenRule rule) implements RouteFilter {

    private static final String SPRING_JWT_PREFIX = "spring.security.oauth2.resourceserver.jwt.";

    static TokenFilter of(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "jwkSetUri", "issuer", "audience");
        String keys = args.text("jwkSetUri", "");
        String issuer = args.text("issuer", "");
        String audience = args.text("audience");
        TokenFilter filter =
                create(
                        keys,
                        issuer,
                        audience == null ? List.of() : List.of(audience),
                        List.of(),
                        args.texts("scopes"));
        args.rejectUnknown();
        return filter;
    }

    private static TokenFilter create(
            String keys,
            String issuer,
            List<String> audiences,
            List<String> algorithms,
            List<String> scopes)
            throws BadClauseException {
        String keySource = keys.isEmpty() ? issuer : keys;
        if (!keySource.matches("https?://[^/\\s]+.*")) {
            throw new BadClauseException(
                    "JWT validation requires the URL of a JWK set or of the issuer (http://... or https://...)");
        }
        return new TokenFilter(
                new TokenRule(
                        keys.isEmpty() ? "issuer:" + issuer : keys,
                        issuer,
                        audiences,
                        algorithms,
                        scopes));
    }

    public static boolean isConfigured(PlanSettings settings) {
        return settings.hasPrefix(SPRING_JWT_PREFIX.substring(0, SPRING_JWT_PREFIX.length() - 1));
    }

    /// Returns the filter that the plan's JWT settings apply to all routes, or `null` if there are
    /// no such settings.
    public static @Nullable TokenFilter of(PlanSettings settings) throws BadClauseException {
        PlanSettings jwtSettings =
                settings.withPrefix(SPRING_JWT_PREFIX.substring(0, SPRING_JWT_PREFIX.length() - 1));
        if (jwtSettings.isEmpty()) {
            return null;
        }
        if (jwtSettings.text("public-key-location") != null) {
            throw new BadClauseException(
                    SPRING_JWT_PREFIX
                            + "public-key-location refers to a file of the application and is not supported: use jwk-set-uri");
        }
        List<String> algorithms = jwtSettings.texts("jws-algorithms");
        return create(
                jwtSettings.text("jwk-set-uri", ""),
                jwtSettings.text("issuer-uri", ""),
                jwtSettings.texts("audiences"),
                algorithms.isEmpty() ? jwtSettings.texts("jws-algorithm") : algorithms,
                List.of());
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        String header = context.request().fields().first("authorization");
        if (header == null || !header.regionMatches(true, 0, "Bearer ", 0, 7)) {
            return reject(
                    context, 401, "token-missing", "This route requires a bearer token", "Bearer");
        }
        TokenVerdict verdict =
                context.services()
                        .tokenValidator()
                        .check(header.substring(7).strip(), rule, context.request().nowMs());
        if (verdict instanceof TokenVerdict.UnknownKey && context.state(this) == null) {
            // The issuer may have rotated its keys: check once more when they are fetched.
            CompletableFuture<?> fetch = context.services().tokenValidator().refreshKeys(rule);
            if (fetch != null) {
                context.setState(this, fetch);
                context.await(fetch);
                return null;
            }
        }
        return switch (verdict) {
            case TokenVerdict.Valid valid -> {
                context.caller(valid.caller());
                yield null;
            }
            case TokenVerdict.Invalid(String reason) ->
                    reject(context, 401, "token-bad", reason, "Bearer error=\"invalid_token\"");
            case TokenVerdict.Forbidden(String reason) ->
                    reject(
                            context,
                            403,
                            "token-scope",
                            reason,
                            "Bearer error=\"insufficient_scope\"");
            case TokenVerdict.UnknownKey _ ->
                    reject(
                            context,
                            401,
                            "token-key",
                            "The token is signed with an unknown key",
                            "Bearer error=\"invalid_token\"");
        };
    }

    private static DirectResponse reject(
            FilterContext context, int status, String code, String message, String challenge) {
        return DirectResponse.error(status, code, message, context.routeId())
                .withHeader("WWW-Authenticate", challenge);
    }
}
