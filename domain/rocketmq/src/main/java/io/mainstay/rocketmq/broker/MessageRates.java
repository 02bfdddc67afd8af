package io.mainstay.rocketmq.broker;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Measures the messages per second of the last minute, for `mqadmin`. Thread-safe.
public final class MessageRates {
    private static final int WINDOW_SECONDS = 60;
    private static final int MAX_FLOWS = 10_000;

    /// In a request, an empty group or topic selects all.
    @Encoded
    record Flow(String namespace, boolean isDelivery, String group, String topic) {
        boolean selects(Flow other) {
            return namespace.equals(other.namespace)
                    && isDelivery == other.isDelivery
                    && (group.isEmpty() || group.equals(other.group))
                    && (topic.isEmpty() || topic.equals(other.topic));
        }
    }

    static final RpcMethod<Flow, Long> COUNT =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_RATE,
                    1_000,
                    FieldCodec.of(Flow.class),
                    FieldCodec.LONG);

    private final PeerRpc rpc;
    private final Clock clock;
    private final long startNanos;
    private final Map<Flow, Window> windows = new ConcurrentHashMap<>();

    /// A ring with a count for each second.
    private static final class Window {
        private final int[] counts = new int[WINDOW_SECONDS];
        private long second;

        synchronized void add(long nowSeconds, int messages) {
            second = Math.max(second, nowSeconds - WINDOW_SECONDS);
            while (second < nowSeconds) {
                counts[Math.floorMod(++second, WINDOW_SECONDS)] = 0;
            }
            counts[Math.floorMod(second, WINDOW_SECONDS)] += messages;
        }

        synchronized long sum(long nowSeconds) {
            add(nowSeconds, 0);
            return Arrays.stream(counts).asLongStream().sum();
        }
    }

    MessageRates(PeerRpc rpc, Clock clock) {
        this.rpc = rpc;
        this.clock = clock;
        startNanos = clock.nanoTime();
        rpc.serve(COUNT, (_, flow, done) -> done.accept(count(flow)));
    }

    private long nowSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - startNanos);
    }

    void add(Flow flow, int messages) {
        if (messages > 0 && (windows.size() < MAX_FLOWS || windows.containsKey(flow))) {
            windows.computeIfAbsent(flow, _ -> new Window()).add(nowSeconds(), messages);
        }
    }

    void expire() {
        windows.values().removeIf(window -> window.sum(nowSeconds()) == 0);
    }

    private long count(Flow selected) {
        return windows.entrySet().stream()
                .filter(each -> selected.selects(each.getKey()))
                .mapToLong(each -> each.getValue().sum(nowSeconds()))
                .sum();
    }

    /// Returns the rate of sends at all reachable nodes.
    public CompletableFuture<Double> sent(String namespace) {
        return rate(new Flow(namespace, false, "", ""));
    }

    /// Like [#sent], for deliveries. An empty group or topic selects all.
    public CompletableFuture<Double> delivered(String namespace, String group, String topic) {
        return rate(new Flow(namespace, true, group, topic));
    }

    private CompletableFuture<Double> rate(Flow flow) {
        CompletableFuture<Double> rate = new CompletableFuture<>();
        rpc.callAll(
                COUNT,
                flow,
                counts ->
                        rate.complete(
                                counts.byNode().values().stream()
                                                .mapToDouble(Long::doubleValue)
                                                .sum()
                                        / WINDOW_SECONDS));
        return rate;
    }
}
