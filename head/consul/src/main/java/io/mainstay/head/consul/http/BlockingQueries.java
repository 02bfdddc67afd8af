package io.mainstay.head.consul.http;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.head.consul.wire.ConsulException;
import io.mainstay.head.consul.wire.GoDuration;
import io.mainstay.head.web.IdleTimeoutSuspension;
import io.mainstay.platform.Platform;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Serves reads in their consistency mode, and holds those whose `index` is current. Thread-safe.
///
/// A query is registered before it reads, so a change either is in its reading or wakes it.
public final class BlockingQueries {
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    /// The period of [#confirm]. Below the min of `registry.cache-idle-ms`.
    public static final Duration CONFIRM_INTERVAL = Duration.ofSeconds(5);

    private static final long DEFAULT_WAIT_MS = Duration.ofMinutes(5).toMillis();
    private static final int JITTER_DIVISOR = 16;
    private static final int QUERY_BYTES = 2 << 10;
    private static final int FIELD_BYTES = 160;

    private final Vertx vertx;
    private final Platform platform;
    private final MemoryPool memory;
    private final BooleanSupplier hasLeader;
    private final Map<QuerySource<?>, Set<HeldQuery<?>>> held = new ConcurrentHashMap<>();
    private volatile long leaderSeenNanos;

    public BlockingQueries(Vertx vertx, Platform platform, BooleanSupplier hasLeader) {
        this.vertx = vertx;
        this.platform = platform;
        this.hasLeader = hasLeader;
        memory = platform.memory().pool(PoolKind.CONSUL_QUERIES);
        leaderSeenNanos = platform.clock().nanoTime();
    }

    /// @param respond runs on the event loop, after the headers of the query are set
    public <S> void serve(ConsulCall call, QuerySource<S> source, Consumer<S> respond) {
        long since = call.parameter("index").isEmpty() ? 0 : call.unsigned("index");
        long waitMs =
                call.parameter("wait").isEmpty()
                        ? 0
                        : GoDuration.parseMs("wait time", call.parameter("wait"));
        call.after(
                awaitReadable(call, source, since),
                _ -> {
                    if (since <= 0) {
                        send(call, source.read(0), respond);
                    } else if (!call.request().response().closed()) {
                        new HeldQuery<>(call, source, since, respond)
                                .start(
                                        waitMs == 0
                                                ? DEFAULT_WAIT_MS
                                                : Math.min(waitMs, MAX_WAIT.toMillis()));
                    }
                });
    }

    /// A bound on the staleness is met by a consistent read.
    private static boolean allowsStale(ConsulCall call) {
        return call.has("stale") && !call.has("max_stale");
    }

    private CompletableFuture<?> awaitReadable(ConsulCall call, QuerySource<?> source, long since) {
        if (!allowsStale(call)) {
            return source.awaitCurrent();
        }
        // The client's index may come from a node that is ahead of this one.
        return since > 0 && hasLeader.getAsBoolean()
                ? source.awaitCurrent().handle((_, _) -> true).thenCompose(_ -> source.awaitKnown())
                : source.awaitKnown();
    }

    private <S> void send(ConsulCall call, QuerySource.Reading<S> reading, Consumer<S> respond) {
        boolean isLed = !allowsStale(call) || hasLeader.getAsBoolean();
        call.request()
                .response()
                .putHeader("X-Consul-Index", Long.toString(reading.index()))
                .putHeader("X-Consul-Knownleader", Boolean.toString(isLed))
                .putHeader(
                        "X-Consul-Lastcontact",
                        isLed
                                ? "0"
                                : Long.toString(
                                        (platform.clock().nanoTime() - leaderSeenNanos)
                                                / 1_000_000));
        respond.accept(reading.state());
    }

    /// Whether reads are current. Otherwise only stale ones are served, and may lag behind other nodes.
    public boolean hasLeader() {
        return hasLeader.getAsBoolean();
    }

    /// Lets the queries on a source read again.
    public void wake(QuerySource<?> source) {
        held.getOrDefault(source, Set.of()).forEach(HeldQuery::wake);
    }

    public int heldCount() {
        return held.values().stream().mapToInt(Set::size).sum();
    }

    /// Fails the queries of a node that has lost its quorum, since it would miss changes, such as the
    /// loss of a lock. Also keeps their services cached.
    public void confirm() {
        if (hasLeader.getAsBoolean()) {
            leaderSeenNanos = platform.clock().nanoTime();
        }
        held.forEach(
                (source, queries) -> {
                    var _ =
                            source.awaitCurrent()
                                    .whenComplete(
                                            (_, failure) -> {
                                                if (failure != null) {
                                                    queries.forEach(HeldQuery::onQuorumLost);
                                                }
                                            });
                });
    }

    /// Confined to its event loop, except for [#wake] and [#onQuorumLost].
    private final class HeldQuery<S> {
        private final ConsulCall call;
        private final QuerySource<S> source;
        private final Consumer<S> respond;
        private final AtomicBoolean isWoken = new AtomicBoolean();
        private long since;
        private long heapBytes = QUERY_BYTES;
        private long timer;
        private Runnable cancelWatch = () -> {};
        private Runnable resumeIdleTimeout = () -> {};
        private boolean isClosed;

        HeldQuery(ConsulCall call, QuerySource<S> source, long since, Consumer<S> respond) {
            this.call = call;
            this.source = source;
            this.since = since;
            this.respond = respond;
        }

        void start(long waitMs) {
            HttpServerRequest request = call.request();
            BiConsumer<String, String> count =
                    (name, value) -> heapBytes += FIELD_BYTES + name.length() + value.length();
            request.headers().forEach(count);
            request.params(true).forEach(count);
            heapBytes += 4L * request.uri().length();
            if (!memory.tryAdd(heapBytes)) {
                throw new ConsulException(
                        429, "Too many blocking queries for this node's memory; retry later");
            }
            held.compute(
                    source,
                    (_, present) -> {
                        Set<HeldQuery<?>> queries =
                                present == null ? ConcurrentHashMap.newKeySet() : present;
                        queries.add(this);
                        return queries;
                    });
            timer =
                    vertx.setTimer(
                            waitMs + platform.random().nextLong(waitMs / JITTER_DIVISOR + 1),
                            _ -> call.run(() -> poll(true)));
            resumeIdleTimeout = IdleTimeoutSuspension.begin(request);
            // Runs after any response, and when the client disconnects.
            request.response().endHandler(_ -> close()).closeHandler(_ -> close());
            poll(false);
        }

        void wake() {
            if (isWoken.compareAndSet(false, true)) {
                call.execute(
                        () -> {
                            isWoken.set(false);
                            poll(false);
                        });
            }
        }

        void onQuorumLost() {
            call.execute(
                    () -> {
                        if (!isClosed && !allowsStale(call)) {
                            throw new ConsulException(500, "No cluster leader");
                        }
                    });
        }

        private void poll(boolean hasTimedOut) {
            if (isClosed) {
                return;
            }
            QuerySource.Reading<S> reading = source.read(since);
            if (reading.hasChanged() || hasTimedOut) {
                close();
                call.reauthorize();
                send(call, reading, respond);
            } else {
                since = reading.index();
                cancelWatch.run();
                cancelWatch = source.watch(reading.state(), this::wake);
            }
        }

        private void close() {
            if (!isClosed) {
                isClosed = true;
                vertx.cancelTimer(timer);
                resumeIdleTimeout.run();
                cancelWatch.run();
                held.computeIfPresent(
                        source,
                        (_, queries) -> {
                            queries.remove(this);
                            return queries.isEmpty() ? null : queries;
                        });
                memory.release(heapBytes);
            }
        }
    }
}
