package io.mainstay.gateway.filter;

import io.mainstay.platform.Clock;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Holds the rate limit tokens that this node has leased from cluster-wide token buckets and not
/// spent yet. It leases 100 ms worth of tokens at a time, so a busy limit costs ten writes per
/// second and node, regardless of the request rate. Thread-safe.
public final class TokenLeaseCache {

    /// Unused tokens expire after this time, because the bucket has refilled meanwhile.
    private static final long LEASE_TTL_NANOS = 1_000_000_000L;

    /// The backoff before an empty bucket is queried again.
    private static final long EMPTY_BACKOFF_NANOS = 100_000_000L;

    private static final int MAX_KEYS = 100_000;

    /// The result of one attempt to take tokens.
    enum Result {
        TAKEN,
        EMPTY,
        /// The bucket's owner is unreachable.
        UNAVAILABLE,
        /// A lease request is pending. Wait for [Lease#pendingRequest] and try again.
        PENDING
    }

    static final class Lease {
        private long tokens;
        private long expiresAtNanos;
        private long emptyUntilNanos;
        private boolean isEmpty;
        private boolean isUnavailable;
        private CompletableFuture<Long> pendingRequest = CompletableFuture.completedFuture(0L);

        synchronized CompletableFuture<Long> pendingRequest() {
            return pendingRequest;
        }
    }

    private final SharedTokenBuckets buckets;
    private final Clock clock;
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();

    public TokenLeaseCache(SharedTokenBuckets buckets, Clock clock) {
        this.buckets = buckets;
        this.clock = clock;
    }

    Lease leaseFor(String key) {
        if (leases.size() > MAX_KEYS) {
            leases.clear();
        }
        return leases.computeIfAbsent(key, _ -> new Lease());
    }

    Result take(Lease lease, String key, double rate, long burst, long tokens) {
        long now = clock.nanoTime();
        CompletableFuture<Long> response;
        synchronized (lease) {
            if (lease.expiresAtNanos - now > 0 && lease.tokens >= tokens) {
                lease.tokens -= tokens;
                return Result.TAKEN;
            }
            if (!lease.pendingRequest.isDone()) {
                return Result.PENDING;
            }
            if (lease.isEmpty && lease.emptyUntilNanos - now > 0) {
                return lease.isUnavailable ? Result.UNAVAILABLE : Result.EMPTY;
            }
            lease.pendingRequest = new CompletableFuture<>();
            response = lease.pendingRequest;
        }
        long requested = Math.max(tokens, Math.min(burst, (long) (rate / 10)));
        buckets.lease(key, rate, burst, requested)
                .whenComplete(
                        (granted, error) -> {
                            long count =
                                    error != null || granted == null
                                            ? SharedTokenBuckets.UNAVAILABLE
                                            : granted;
                            onLeaseResponse(lease, count, tokens);
                            response.complete(count);
                        });
        return Result.PENDING;
    }

    private void onLeaseResponse(Lease lease, long count, long needed) {
        long now = clock.nanoTime();
        synchronized (lease) {
            lease.tokens = Math.max(0, count) + (lease.expiresAtNanos - now > 0 ? lease.tokens : 0);
            lease.expiresAtNanos = now + LEASE_TTL_NANOS;
            lease.isUnavailable = count == SharedTokenBuckets.UNAVAILABLE;
            lease.isEmpty = lease.tokens < needed;
            lease.emptyUntilNanos = now + EMPTY_BACKOFF_NANOS;
        }
    }
}
