package io.mainstay.rocketmq.broker;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.Message;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Counts sends and deliveries for RocketMQ's admin tools. Thread-safe.
public final class MessageRates {
    public static final int WINDOW_SECONDS = 60;
    private static final int WINDOW_BYTES = 512;

    /// Windows may use this fraction of their pool. Further flows are not counted.
    private static final int POOL_SHARE = 4;

    /// In a request, an empty group or topic selects all.
    @Encoded
    public record Flow(String namespace, boolean isDelivery, String group, String topic) {
        public static Flow sends(String namespace, String topic) {
            return new Flow(namespace, false, "", topic);
        }

        public static Flow deliveries(String namespace, String group, String topic) {
            return new Flow(namespace, true, group, topic);
        }

        boolean selects(Flow other) {
            return namespace.equals(other.namespace)
                    && isDelivery == other.isDelivery
                    && (group.isEmpty() || group.equals(other.group))
                    && (topic.isEmpty() || topic.equals(other.topic));
        }
    }

    /// A count of the last minute, or a namespace's total since its nodes started. Days are in UTC.
    public enum Measure implements NumberedEnum {
        MESSAGES(1),
        BYTES(2),
        SEND_BACKS(3),
        TOTAL(4),
        TOTAL_BYTES(5),
        TOTAL_BEFORE_TODAY(6),
        TOTAL_BEFORE_YESTERDAY(7);

        private final int number;

        Measure(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    @Encoded
    @Since(FormatLevel.V0_4)
    record Statistic(Flow flow, Measure measure) {}

    static final RpcMethod<Statistic, Long> STATISTIC =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_STATISTIC,
                    1_000,
                    FieldCodec.of(Statistic.class),
                    FieldCodec.LONG);

    /// Counts [Measure#MESSAGES].
    static final RpcMethod<Flow, Long> COUNT =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_RATE,
                    1_000,
                    FieldCodec.of(Flow.class),
                    FieldCodec.LONG);

    private final PeerRpc rpc;
    private final Clock clock;
    private final long startNanos;
    private final MemoryPool memory;
    private final Map<Statistic, Window> windows = new ConcurrentHashMap<>();

    /// By flows without a group and a topic.
    private final Map<Flow, Totals> totals = new ConcurrentHashMap<>();

    private record Totals(
            long day, long messages, long bytes, long beforeToday, long beforeYesterday) {
        static final Totals NONE = new Totals(0, 0, 0, 0, 0);

        Totals on(long today) {
            return today <= day
                    ? this
                    : new Totals(
                            today,
                            messages,
                            bytes,
                            messages,
                            today == day + 1 ? beforeToday : messages);
        }

        Totals plus(int moreMessages, int moreBytes) {
            return new Totals(
                    day, messages + moreMessages, bytes + moreBytes, beforeToday, beforeYesterday);
        }
    }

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

    MessageRates(PeerRpc rpc, Clock clock, MemoryPool memory) {
        this.memory = memory;
        this.rpc = rpc;
        this.clock = clock;
        startNanos = clock.nanoTime();
        rpc.serve(COUNT, (_, flow, done) -> done.accept(countLocally(flow, Measure.MESSAGES)));
        rpc.serve(
                STATISTIC,
                (_, request, done) -> done.accept(countLocally(request.flow, request.measure)));
    }

    private long nowSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - startNanos);
    }

    private long today() {
        return TimeUnit.MILLISECONDS.toDays(clock.wallMs());
    }

    void onMessages(Flow flow, List<Message> messages) {
        if (messages.isEmpty()) {
            return;
        }
        int bytes = messages.stream().mapToInt(message -> message.body().length).sum();
        add(new Statistic(flow, Measure.MESSAGES), messages.size());
        add(new Statistic(flow, Measure.BYTES), bytes);
        totals.compute(
                new Flow(flow.namespace, flow.isDelivery, "", ""),
                (_, old) ->
                        (old == null ? Totals.NONE : old).on(today()).plus(messages.size(), bytes));
    }

    void onSendBack(Flow flow) {
        add(new Statistic(flow, Measure.SEND_BACKS), 1);
    }

    private void add(Statistic statistic, int amount) {
        if (windows.computeIfAbsent(statistic, _ -> newWindow()) instanceof Window window) {
            window.add(nowSeconds(), amount);
        }
    }

    private @Nullable Window newWindow() {
        return windows.size() < memory.limitBytes() / POOL_SHARE / WINDOW_BYTES
                        && memory.tryAdd(WINDOW_BYTES)
                ? new Window()
                : null;
    }

    /// Keeps a new namespace of this name from inheriting the totals.
    void onNamespaceDeleted(String namespace) {
        totals.keySet().removeIf(flow -> flow.namespace.equals(namespace));
    }

    void expire() {
        windows.forEach(
                (statistic, window) -> {
                    if (window.sum(nowSeconds()) == 0 && windows.remove(statistic, window)) {
                        memory.release(WINDOW_BYTES);
                    }
                });
    }

    private long countLocally(Flow flow, Measure measure) {
        Totals total = totals.getOrDefault(flow, Totals.NONE).on(today());
        return switch (measure) {
            case MESSAGES, BYTES, SEND_BACKS ->
                    windows.entrySet().stream()
                            .filter(
                                    each ->
                                            each.getKey().measure == measure
                                                    && flow.selects(each.getKey().flow))
                            .mapToLong(each -> each.getValue().sum(nowSeconds()))
                            .sum();
            case TOTAL -> total.messages;
            case TOTAL_BYTES -> total.bytes;
            case TOTAL_BEFORE_TODAY -> total.beforeToday;
            case TOTAL_BEFORE_YESTERDAY -> total.beforeYesterday;
        };
    }

    /// Returns the sum of all reachable nodes.
    public CompletableFuture<Long> count(Flow flow, Measure measure) {
        if (measure == Measure.MESSAGES) {
            return sum(COUNT, flow);
        }
        return sum(STATISTIC, new Statistic(flow, measure));
    }

    private <Q> CompletableFuture<Long> sum(RpcMethod<Q, Long> method, Q request) {
        CompletableFuture<Long> sum = new CompletableFuture<>();
        rpc.callAll(
                method,
                request,
                counts ->
                        sum.complete(
                                counts.byNode().values().stream()
                                        .mapToLong(Long::longValue)
                                        .sum()));
        return sum;
    }
}
