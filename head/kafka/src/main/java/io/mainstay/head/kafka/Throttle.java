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
final class Throttle {

    private static final double NANOS_OF_PERCENT = 1e7;

    private final QuotaMeter meter;

    /// Those that were looked up last, for whom, and what was found.
    private QuotaSet quotas = QuotaSet.NONE;

    private String user = "";
    private String client = "";
    private final Map<QuotaKind, EffectiveQuota> shares = new EnumMap<>(QuotaKind.class);

    /// The request that takes time at the moment.
    private @Nullable RequestContext working;

    private long sinceNanos;
    private @Nullable Future<?> waiting;
    private long untilNanos;

    Throttle(QuotaMeter meter) {
        this.meter = meter;
    }

    private @Nullable EffectiveQuota share(QuotaKind kind, RequestContext asked) {
        QuotaSet now = meter.quotas();
        String hisName = asked.principal.getName();
        String itsId = asked.clientId() == null ? "" : asked.clientId();
        if (now != quotas || !hisName.equals(user) || !itsId.equals(client)) {
            quotas = now;
            user = hisName;
            client = itsId;
            shares.clear();
            for (QuotaKind each : QuotaKind.values()) {
                EffectiveQuota found = now.resolve(each, user, client);
                if (found != null) {
                    shares.put(each, found);
                }
            }
        }
        return shares.get(kind);
    }

    private int take(QuotaKind kind, RequestContext asked, double amount) {
        EffectiveQuota share = share(kind, asked);
        return share == null ? 0 : meter.take(kind, share, amount);
    }

    /// A request is read and begun from here to [#worked].
    void works(RequestContext asked) {
        worked();
        if (!meter.quotas().isEmpty()) {
            working = asked;
            sinceNanos = meter.nanoTime();
        }
    }

    void worked() {
        RequestContext asked = working;
        if (asked != null) {
            working = null;
            take(QuotaKind.TIME, asked, (meter.nanoTime() - sinceNanos) / NANOS_OF_PERCENT);
        }
    }

    /// Lets a fetch bring no more than may come at once: else its client would wait for long.
    void bound(RequestContext asked, FetchRequestData fetch) {
        EffectiveQuota share = meter.quotas().isEmpty() ? null : share(QuotaKind.FETCHED, asked);
        if (share != null) {
            double most = Math.max(1, share.rate() * QuotaMeter.BURST_SECONDS);
            fetch.setMaxBytes((int) Math.min(fetch.maxBytes(), most));
        }
    }

    /// Counts a request and its answer, and puts into the answer how long the client has to wait.
    ///
    /// @return that time in milliseconds
    int count(RequestContext asked, int requestBytes, @Nullable ApiMessage answer) {
        if (meter.quotas().isEmpty()) {
            return 0;
        }
        ApiKeys key = asked.header.apiKey();
        int waitMs = take(QuotaKind.TIME, asked, 0);
        if (key == ApiKeys.PRODUCE) {
            waitMs = Math.max(waitMs, take(QuotaKind.PRODUCED, asked, requestBytes));
        } else if ((key == ApiKeys.FETCH || key == ApiKeys.SHARE_FETCH)
                && answer != null
                && share(QuotaKind.FETCHED, asked) != null) {
            int bytes = answer.size(new ObjectSerializationCache(), asked.apiVersion());
            waitMs = Math.max(waitMs, take(QuotaKind.FETCHED, asked, bytes));
        }
        if (waitMs > 0 && answer != null) {
            ThrottleTime.tell(answer, waitMs);
        }
        return waitMs;
    }

    /// Whether no request may begin.
    boolean isOn() {
        return waiting != null;
    }

    /// @param then runs when requests may begin again
    void begin(EventExecutor loop, int waitMs, Runnable then) {
        long until = meter.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        if (waiting == null || until - untilNanos > 0) {
            end();
            untilNanos = until;
            waiting =
                    loop.schedule(
                            () -> {
                                waiting = null;
                                then.run();
                            },
                            waitMs,
                            TimeUnit.MILLISECONDS);
        }
    }

    void end() {
        if (waiting != null) {
            waiting.cancel(false);
            waiting = null;
        }
    }
}
