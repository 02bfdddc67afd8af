package io.mainstay.gateway.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.TestRequests;
import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.token.TokenRule;
import io.mainstay.gateway.token.TokenValidator;
import io.mainstay.gateway.token.TokenVerdict;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A token whose key is unknown waits once for the issuer's keys.
class TokenFilterTest {

    private final CompletableFuture<Boolean> fetch = new CompletableFuture<>();

    private final TokenValidator keys =
            new TokenValidator() {
                @Override
                public TokenVerdict check(String token, TokenRule rule, long nowMs) {
                    return fetch.getNow(false)
                            ? new TokenVerdict.Valid(new Caller("ann", Map.of()))
                            : new TokenVerdict.UnknownKey();
                }

                @Override
                public CompletableFuture<?> refreshKeys(TokenRule rule) {
                    return fetch;
                }
            };

    private final FilterContext context =
            new FilterContext(
                    TestRequests.of("GET", "/", "Authorization", "Bearer a.b.c"),
                    "orders",
                    new FilterServices(null, null, keys, null, null),
                    RequestBodyAccess.NONE);

    private DirectResponse afterFetch(boolean hasKey) throws BadClauseException {
        TokenFilter filter = TokenFilter.of(Clause.of("RequireToken=https://issuer.test/keys"));
        assertThat(filter.before(context)).isNull();
        assertThat((Object) context.takeAwaited()).isSameAs(fetch);
        fetch.complete(hasKey);
        DirectResponse response = filter.before(context);
        assertThat((Object) context.takeAwaited()).isNull();
        return response;
    }

    @Test
    void aTokenWithARotatedKeyPasses() throws BadClauseException {
        assertThat(afterFetch(true)).isNull();
        assertThat(context.caller().name()).isEqualTo("ann");
    }

    @Test
    void aKeyThatStaysUnknownIsRejected() throws BadClauseException {
        assertThat(afterFetch(false).status()).isEqualTo(401);
    }
}
