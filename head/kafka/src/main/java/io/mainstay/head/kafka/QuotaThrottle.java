package io.mainstay.head.kafka;

import io.mainstay.log.api.QuotaKind;
import io.mainstay.log.api.QuotaSet;
import io.mainstay.log.api.QuotaSet.EffectiveQuota;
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

/// What quotas ask of one connection: it is answered at once and told how long it has to wait, and none of its requests begins before that. Event loop only.
final class QuotaThrottle {

    private static final double NANOS_PER_PERCENT = 1e7;

    private final QuotaMeter meter;

    /// Those that were looked up last, for whom, and what was found.
    private QuotaSet quotas = QuotaSet.NONE;

    private String user = "";
    private String client = "";
    private final Map<QuotaKind, EffectiveQuota> shares = new EnumMap<>(QuotaKind.class);

    /// The request that takes time at the moment.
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

    /// A request is read and begun from here to [#stopTiming].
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
            consume(QuotaKind.TIME, request, (meter.nanoTime() - timingStartNanos) / NANOS_PER_PERCENT);
        }
    }

    /// Lets a fetch bring no more than may come at once: else its client would wait for long.
    void capFetchSize(RequestContext request, FetchRequestData fetch) {
        EffectiveQuota share = meter.quotas().isEmpty() ? null : quotaFor(QuotaKind.FETCHED, request);
        if (share != null) {
            double max = Math.max(1, share.rate() * QuotaMeter.BURST_SECONDS);
            fetch.setMaxBytes((int) Math.min(fetch.maxBytes(), max));
        }
    }

    /// Counts a request and its answer, and puts into the answer how long the client has to wait.
    ///
    /// @return that time in milliseconds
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

    /// Whether no request may begin.
    boolean isThrottled() {
        return timer != null;
    }

    /// @param onResume runs when requests may begin again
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
