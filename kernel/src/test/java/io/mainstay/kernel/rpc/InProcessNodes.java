package io.mainstay.kernel.rpc;

import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/// Simulates the nodes of a cluster on one thread. Messages are queued until [#deliver] finds them
/// due, and stay in order between any two nodes.
public final class InProcessNodes {

    private final Clock clock;
    private final TreeMap<Integer, Link> links = new TreeMap<>();
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Set<List<Integer>> partitioned = new HashSet<>();
    private final Set<Integer> pausedNodes = new HashSet<>();
    private final Map<List<Integer>, Long> delays = new HashMap<>();
    private final Map<List<Integer>, Long> lastDue = new HashMap<>();
    private long order;
    private long delayMs;
    private long bytes;

    public InProcessNodes(Clock clock, int nodes) {
        this.clock = clock;
        for (int node = 1; node <= nodes; node++) {
            links.put(node, new Link(node));
        }
    }

    /// A message that reaches `to` when it is due. A paused node receives it later.
    private record Event(long dueNanos, long order, int to, Runnable arrival)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(dueNanos, other.dueNanos);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    public RpcTransport link(int node) {
        return Objects.requireNonNull(links.get(node));
    }

    /// Sets the latency of all links. No message overtakes an earlier one.
    public void delay(long ms) {
        delayMs = ms;
    }

    /// Sets the latency of one direction.
    public void delay(int from, int to, long ms) {
        delays.put(List.of(from, to), ms);
    }

    /// Drops all messages in one direction.
    public void partition(int from, int to) {
        partitioned.add(List.of(from, to));
    }

    public void heal() {
        partitioned.clear();
    }

    /// Pauses or resumes a node. Messages to a paused node are queued.
    public void setPaused(int node, boolean paused) {
        if (paused) {
            pausedNodes.add(node);
        } else {
            pausedNodes.remove(node);
        }
    }

    /// Returns the bytes sent between nodes.
    public long bytes() {
        return bytes;
    }

    /// Delivers the due messages, and any that become due as a result.
    public void deliver() {
        List<Event> later = new ArrayList<>();
        while (!events.isEmpty() && events.peek().dueNanos() <= clock.nanoTime()) {
            Event event = events.remove();
            if (pausedNodes.contains(event.to())) {
                later.add(event);
            } else {
                event.arrival().run();
            }
        }
        events.addAll(later);
    }

    private void send(int from, int to, int size, Runnable arrival) {
        bytes += size;
        List<Integer> way = List.of(from, to);
        long due =
                Math.max(
                        clock.nanoTime() + delays.getOrDefault(way, delayMs) * 1_000_000,
                        lastDue.getOrDefault(way, Long.MIN_VALUE));
        lastDue.put(way, due);
        events.add(
                new Event(
                        due,
                        ++order,
                        to,
                        () -> {
                            if (!partitioned.contains(way)) {
                                arrival.run();
                            }
                        }));
    }

    private final class Link implements RpcTransport {
        private final int node;
        private @Nullable Handler handler;

        Link(int node) {
            this.node = node;
        }

        @Override
        public int self() {
            return node;
        }

        @Override
        public Set<Integer> others() {
            Set<Integer> others = new TreeSet<>(links.keySet());
            others.remove(node);
            return others;
        }

        @Override
        public CompletionStage<ByteBuffer> call(int to, ByteBuffer request, Duration timeout) {
            CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
            send(
                    node,
                    to,
                    request.remaining(),
                    () ->
                            Objects.requireNonNull(Objects.requireNonNull(links.get(to)).handler)
                                    .onRequest(node, request)
                                    .whenComplete(
                                            (said, failure) -> back(to, response, said, failure)));
            events.add(
                    new Event(
                            clock.nanoTime() + timeout.toNanos(),
                            ++order,
                            node,
                            () -> response.completeExceptionally(new TimeoutException())));
            return response;
        }

        private void back(
                int from,
                CompletableFuture<ByteBuffer> response,
                @Nullable ByteBuffer said,
                @Nullable Throwable failure) {
            send(
                    from,
                    node,
                    said == null ? 0 : said.remaining(),
                    () -> {
                        if (said != null) {
                            response.complete(said);
                        } else {
                            response.completeExceptionally(Objects.requireNonNull(failure));
                        }
                    });
        }

        @Override
        public void serve(Handler answering) {
            handler = answering;
        }
    }
}
