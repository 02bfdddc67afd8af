package io.mainstay.head.kafka;

import io.mainstay.topics.api.QuotaKind;
import io.mainstay.topics.api.QuotaSet;
import io.mainstay.topics.api.QuotaSet.EffectiveQuota;
import io.netty.util.concurrent.EventExecutor;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Enforces quotas on one connection. The response is sent at once and carries the throttle time,
/// and no further request starts until that time has passed. Confined to the event loop.
final class QuotaThrottle {

    private static final double NANOS_PER_PERCENT = 1e7;

    private final QuotaMeter meter;

    /// Cache of the last quota lookup: the quota table, the user and client id, and the result.
    private QuotaSet quotas = QuotaSet.NONE;

    private String user = "";
    private String client = "";
    private final Map<QuotaKind, EffectiveQuota> shares = new EnumMap<>(QuotaKind.class);

    /// The request whose processing time is being measured.
    private @Nullable RequestContext timedRequest;

    private long timingStartNanos;
    private @Nullable Future<?> timer;
    private long untilNanos;

    QuotaThrottle(QuotaMeter meter) {
        this.meter = meter;
    }

    private @Nullable EffectiveQuota quotaFor(QuotaKind kind, RequestContext request) {
        QuotaSet current = meter.quotas();
        String userName = request.principal.getName();
        String clientId = request.clientId() == null ? "" : request.clientId();
        if (current != quotas || !userName.equals(user) || !clientId.equals(client)) {
            quotas = current;
            user = userName;
            client = clientId;
            shares.clear();
            for (QuotaKind each : QuotaKind.values()) {
                EffectiveQuota found = current.resolve(each, user, client);
                if (found != null) {
                    shares.put(each, found);
                }
            }
        }
        return shares.get(kind);
    }

    private int consume(QuotaKind kind, RequestContext request, double amount) {
        EffectiveQuota share = quotaFor(kind, request);
        return share == null ? 0 : meter.consume(kind, share, amount);
    }

    /// Starts measuring the time to parse and start a request, until [#stopTiming].
    void startTiming(RequestContext request) {
        stopTiming();
        if (!meter.quotas().isEmpty()) {
            timedRequest = request;
            timingStartNanos = meter.nanoTime();
        }
    }

    void stopTiming() {
        RequestContext request = timedRequest;
        if (request != null) {
            timedRequest = null;
            consume(
                    QuotaKind.TIME,
                    request,
                    (meter.nanoTime() - timingStartNanos) / NANOS_PER_PERCENT);
        }
    }

    /// Caps a fetch at the burst size. Otherwise the client would be throttled for a long time.
    void capFetchSize(RequestContext request, FetchRequestData fetch) {
        EffectiveQuota share =
                meter.quotas().isEmpty() ? null : quotaFor(QuotaKind.FETCHED, request);
        if (share != null) {
            double max = Math.max(1, share.rate() * QuotaMeter.BURST_SECONDS);
            fetch.setMaxBytes((int) Math.min(fetch.maxBytes(), max));
        }
    }

    /// Charges a request and its response to the quotas, and sets the throttle time in the
    /// response.
    ///
    /// @return the throttle time in milliseconds
    int recordUsage(RequestContext request, int requestBytes, @Nullable ApiMessage response) {
        if (meter.quotas().isEmpty()) {
            return 0;
        }
        ApiKeys key = request.header.apiKey();
        int throttleMs = consume(QuotaKind.TIME, request, 0);
        if (key == ApiKeys.PRODUCE) {
            throttleMs = Math.max(throttleMs, consume(QuotaKind.PRODUCED, request, requestBytes));
        } else if ((key == ApiKeys.FETCH || key == ApiKeys.SHARE_FETCH)
                && response != null
                && quotaFor(QuotaKind.FETCHED, request) != null) {
            int bytes = response.size(new ObjectSerializationCache(), request.apiVersion());
            throttleMs = Math.max(throttleMs, consume(QuotaKind.FETCHED, request, bytes));
        }
        if (throttleMs > 0 && response != null) {
            ThrottleTimeSetter.set(response, throttleMs);
        }
        return throttleMs;
    }

    /// Whether requests must not start now.
    boolean isThrottled() {
        return timer != null;
    }

    /// @param onResume runs when requests may start again
    void throttle(EventExecutor loop, int throttleMs, Runnable onResume) {
        long until = meter.nanoTime() + TimeUnit.MILLISECONDS.toNanos(throttleMs);
        if (timer == null || until - untilNanos > 0) {
            cancel();
            untilNanos = until;
            timer =
                    loop.schedule(
                            () -> {
                                timer = null;
                                onResume.run();
                            },
                            throttleMs,
                            TimeUnit.MILLISECONDS);
        }
    }

    void cancel() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
