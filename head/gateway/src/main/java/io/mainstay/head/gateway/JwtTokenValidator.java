package io.mainstay.head.gateway;

import io.mainstay.gateway.token.TokenClaims;
import io.mainstay.gateway.token.TokenRule;
import io.mainstay.gateway.token.TokenValidator;
import io.mainstay.gateway.token.TokenVerdict;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.base.jwt.JwtRequirements;
import io.mainstay.head.base.jwt.JwtResult;

import java.util.concurrent.CompletableFuture;

/// Validates the tokens of gateway routes with the node's [JwksCache].
record JwtTokenValidator(JwksCache keys) implements TokenValidator {

    @Override
    public TokenVerdict check(String token, TokenRule rule, long nowMs) {
        JwtRequirements required =
                new JwtRequirements(rule.issuer(), rule.audiences(), rule.algorithms());
        return switch (keys.verify(token, rule.keySource(), required, nowMs)) {
            case JwtResult.Verified(String claims) -> TokenClaims.authorize(claims, rule);
            case JwtResult.Rejected(String reason) -> new TokenVerdict.Invalid(reason);
            case JwtResult.UnknownKey _ -> new TokenVerdict.UnknownKey();
        };
    }

    @Override
    public CompletableFuture<?> refreshKeys(TokenRule rule) {
        return keys.refresh(rule.keySource());
    }
}
