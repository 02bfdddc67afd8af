package io.mainstay.gateway.filter;

import io.mainstay.gateway.caller.SignedRequest;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.filter.IdempotencyStore.Claim;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The `IdempotencyKey` filter: deduplicates requests that clients retry after a lost response.
/// Only the first request with a key reaches the service; the others receive its stored response.
/// Follows the draft *The Idempotency-Key HTTP Header Field*.
///
/// @param ttlMs how long a response is stored
/// @param waitMs how long a duplicate request waits for the response to the first
/// @param required whether a request without a key is rejected
record IdempotencyFilter(String header, long ttlMs, long waitMs, boolean required)
        implements RouteFilter {

    private static final Set<String> METHODS = Set.of("POST", "PATCH");
    private static final int MAX_KEY_CHARS = 255;

    /// The maximum size of a request body that can be compared with an earlier one.
    private static final int MAX_REQUEST_BODY_BYTES = 1 << 20;

    static IdempotencyFilter of(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "ttl", "wait", "required");
        String header =
                args.text("header") == null ? "Idempotency-Key" : args.requiredHeaderName("header");
        long ttl = args.durationMs("ttl", 86_400_000);
        long wait = args.durationMs("wait", 10_000);
        boolean required = args.flag("required", false);
        args.rejectUnknown();
        if (ttl < 1_000) {
            throw new BadClauseException("IdempotencyKey's ttl must be at least 1s");
        }
        return new IdempotencyFilter(header, ttl, wait, required);
    }

    private static DirectResponse error(
            FilterContext context, int status, String code, String message) {
        return DirectResponse.error(status, code, message, context.routeId());
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        GatewayRequest request = context.request();
        if (!METHODS.contains(request.method())) {
            return null;
        }
        String key = request.fields().first(header);
        if (key == null || key.isBlank() || key.length() > MAX_KEY_CHARS) {
            return key == null && !required
                    ? null
                    : error(
                            context,
                            400,
                            "idempotency-key",
                            "The %s header must have 1 to %d characters"
                                    .formatted(header, MAX_KEY_CHARS));
        }
        CompletableFuture<byte @Nullable []> body = context.body().bytes(MAX_REQUEST_BODY_BYTES);
        if (!body.isDone()) {
            context.await(body);
            return null;
        }
        byte[] bytes = body.join();
        if (bytes == null) {
            return error(
                    context,
                    413,
                    "body-too-large",
                    "Request body too large: with the "
                            + header
                            + " header, a body may have at most "
                            + MAX_REQUEST_BODY_BYTES
                            + " bytes");
        }
        RequestIdentity sender = RequestIdentity.of(context, header);
        return claimKey(
                context,
                digest(context.routeId() + '\n' + sender.scope() + '\n' + key),
                fingerprint(request, bytes, sender));
    }

    private static String fingerprint(GatewayRequest request, byte[] body, RequestIdentity sender) {
        return digest(
                request.method()
                        + ' '
                        + request.originalTarget()
                        + '\n'
                        + SignedRequest.digest(body)
                        + sender.otherFields());
    }

    private static String digest(String text) {
        return SignedRequest.digest(text.getBytes(StandardCharsets.UTF_8));
    }

    private @Nullable DirectResponse claimKey(
            FilterContext context, String id, String fingerprint) {
        CompletableFuture<Claim> claim = context.claim();
        if (claim == null) {
            CompletableFuture<Claim> newClaim =
                    context.services().idempotencyStore().claim(id, fingerprint, ttlMs, waitMs);
            claim = newClaim;
            context.claim(newClaim);
            context.onEnd(() -> releaseIfUnused(context, newClaim, id));
        }
        if (!claim.isDone()) {
            context.await(claim);
            return null;
        }
        context.setState(this, claim);
        return switch (claim.join()) {
            case Claim.First _ -> {
                context.recorder(
                        new IdempotencyRecorder(
                                context.services().idempotencyStore(), id, fingerprint));
                yield null;
            }
            case Claim.Completed(String storedFingerprint, DirectResponse stored) ->
                    storedFingerprint.equals(fingerprint)
                            ? stored.withHeader("Idempotency-Replayed", "true")
                            : keyReusedError(context);
            case Claim.InProgress(String storedFingerprint) ->
                    storedFingerprint.equals(fingerprint)
                            ? error(
                                    context,
                                    409,
                                    "still-running",
                                    "The first request with this idempotency key is still in progress")
                            : keyReusedError(context);
            case Claim.Unknown(String reason) ->
                    error(
                            context,
                            503,
                            "idempotency-unavailable",
                            "Cannot look up the idempotency key: " + reason);
        };
    }

    /// Releases the claim if the client disconnected before the claim completed.
    private void releaseIfUnused(FilterContext context, CompletableFuture<Claim> claim, String id) {
        if (context.state(this) == null) {
            claim.thenAccept(
                    result -> {
                        if (result instanceof Claim.First) {
                            context.services().idempotencyStore().release(id);
                        }
                    });
        }
    }

    private DirectResponse keyReusedError(FilterContext context) {
        return error(
                context,
                422,
                "idempotency-key-reused",
                "A request with another target, body, headers or cookies was already sent with this "
                        + header);
    }
}
