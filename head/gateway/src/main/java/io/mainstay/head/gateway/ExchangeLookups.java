package io.mainstay.head.gateway;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.FilterLookups;
import io.mainstay.gateway.filter.ForwardAuthFilter;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.Router;
import io.mainstay.gateway.script.GatewayScript;
import io.mainstay.gateway.token.JwtRule;
import io.mainstay.gateway.token.SharedSecretRule;
import io.mainstay.gateway.token.TokenRule;
import io.mainstay.head.base.jwt.HmacJwtVerifier;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.base.jwt.JwtRequirements;
import io.mainstay.head.base.jwt.JwtResult;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.Reply;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Runs the lookups of custom filters for one request on one route. Confined to its event loop.
record ExchangeLookups(
        DownstreamClient client,
        GatewayResources resources,
        EventLoopResources loop,
        Router router,
        Route route,
        FilterContext call)
        implements FilterLookups {

    private static final int PENDING_READ_BYTES = 2 << 10;
    private static final Reply TIMEOUT =
            new Reply.Failure("TRYAGAIN no reply within the script's timeout");
    private static final Reply NO_MEMORY =
            new Reply.Failure("TRYAGAIN the pool gateway-filters is full");
    private static final Reply NO_KEYSPACE = new Reply.Failure("ERR this node has no keyspace");

    @Override
    public CompletableFuture<ForwardAuthFilter.Decision> authenticate(ForwardAuthFilter filter) {
        return ForwardAuthRequest.decide(filter, this);
    }

    @Override
    public MemoryPool memory() {
        return resources.lookups().memory().partOf("scripts");
    }

    @Override
    public CompletableFuture<byte @Nullable []> body(int maxBytes) {
        return call.body().bytes(maxBytes);
    }

    @Override
    public JwtCheck verify(String token, JwtRule rule, long nowMs) {
        JwksCache jwks = resources.lookups().jwks();
        JwtResult result =
                switch (rule) {
                    case TokenRule keys ->
                            jwks.verify(
                                    token,
                                    keys.keySource(),
                                    new JwtRequirements(
                                            keys.issuer(), keys.audiences(), keys.algorithms()),
                                    nowMs);
                    case SharedSecretRule shared ->
                            HmacJwtVerifier.verify(
                                    token,
                                    shared.secret(),
                                    new JwtRequirements(
                                            shared.issuer(),
                                            shared.audiences(),
                                            shared.algorithms()),
                                    shared.requiresExpiry(),
                                    nowMs);
                };
        return switch (result) {
            case JwtResult.Verified(String claims) -> new JwtCheck.Verified(claims);
            case JwtResult.Rejected(String reason) -> new JwtCheck.Rejected(reason);
            case JwtResult.UnknownKey _ ->
                    new JwtCheck.UnknownKey(() -> jwks.refresh(((TokenRule) rule).keySource()));
        };
    }

    @Override
    public CompletableFuture<Reply> read(GatewayScript script, byte[][] command) {
        KeyspaceService keyspace = resources.lookups().keyspace();
        if (keyspace == null) {
            return CompletableFuture.completedFuture(NO_KEYSPACE);
        }
        // A read can outlive its request, so it has its own charge.
        long bytes =
                PENDING_READ_BYTES
                        + Arrays.stream(command).mapToLong(argument -> argument.length).sum();
        if (!memory().tryAdd(bytes, 0)) {
            return CompletableFuture.completedFuture(NO_MEMORY);
        }
        CompletableFuture<Reply> result = new CompletableFuture<>();
        var timer = client.schedule(script.timeoutMs(), () -> result.complete(TIMEOUT));
        var _ =
                keyspace.execute(
                                script.namespace(),
                                script.database(),
                                List.<byte[][]>of(command),
                                task -> client.schedule(0, task))
                        .exceptionally(failure -> new Reply.Failure("TRYAGAIN " + failure))
                        .thenAccept(
                                reply -> {
                                    memory().release(bytes);
                                    deliver(
                                            reply instanceof Reply.Array all
                                                    ? all.items().getFirst()
                                                    : reply,
                                            script,
                                            result);
                                    timer.cancel(false);
                                });
        return result;
    }

    /// Counts a reply until the script has resumed with it. The reads of many requests complete before the first
    /// of them resumes. Any thread.
    private void deliver(Reply reply, GatewayScript script, CompletableFuture<Reply> result) {
        long bytes = sizeOf(reply);
        if (bytes > script.maxBytes()) {
            result.complete(
                    new Reply.Failure(
                            "ERR the reply has %d bytes, above the script's max-memory"
                                    .formatted(bytes)));
        } else if (bytes <= PENDING_READ_BYTES) {
            result.complete(reply);
        } else if (memory().tryAdd(bytes, 0)) {
            result.complete(reply);
            var _ = client.schedule(0, () -> memory().release(bytes));
        } else {
            result.complete(NO_MEMORY);
        }
    }

    private static long sizeOf(Reply reply) {
        return switch (reply) {
            case Reply.Bulk(byte[] bytes) -> bytes.length;
            case Reply.Array(List<Reply> items) ->
                    items.stream().mapToLong(ExchangeLookups::sizeOf).sum();
            default -> 0;
        };
    }
}
