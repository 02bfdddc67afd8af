package io.mainstay.messaging.service;

import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// A [Topology] whose changes every node shows before they are answered: who declares a queue at one node and tells a client of another one about it finds it there, and what
/// is published there has a way.
///
/// ```
/// changed, and shown here → all others are asked whether they show it → answered
/// ```
/// One round of questions is under way at a time, for all changes that wait. A node that cannot be reached or does not answer within [#PATIENCE_MS] is waited for again once it
/// has answered. Thread-safe.
final class TopologyEverywhere implements Topology {

    /// A node that hangs holds up changes for so long, once.
    private static final long PATIENCE_MS = 1_000;

    private static final RpcMethod<Long, Boolean> SHOWN =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_TOPOLOGY,
                    PATIENCE_MS,
                    new RpcMethod.Codec<>() {
                        @Override
                        public ByteBuffer write(Long revision) {
                            return ByteBuffer.allocate(Long.BYTES).putLong(0, revision);
                        }

                        @Override
                        public Long read(ByteBuffer bytes) {
                            return bytes.getLong();
                        }
                    },
                    RpcMethod.ACK);

    /// Questions that wait here; beyond that their nodes wait for their patience.
    private static final int MOST_ASKED = 1_000;

    private final Topology served;
    private final PeerRpc questions;
    private final IntPredicate reached;

    /// Nodes that did not answer the last time.
    private final Set<Integer> silent = ConcurrentHashMap.newKeySet();

    /// Changes that wait, by revision. Guarded by itself, as `asking`.
    private final TreeMap<Long, List<Runnable>> changes = new TreeMap<>();

    private boolean asking;

    /// What all others show.
    private volatile long everywhere = -1;

    /// Nodes that wait for what this one does not show yet, by revision. Guarded by itself, as `here`.
    private final TreeMap<Long, List<Runnable>> asked = new TreeMap<>();

    /// What this node shows.
    private long here;

    /// @param served the topology as this node applies it
    /// @param reached whether a node can be
    TopologyEverywhere(Topology served, PeerRpc questions, IntPredicate reached) {
        this.served = served;
        this.questions = questions;
        this.reached = reached;
        this.here = served.view().revision();
        questions.serve(
                SHOWN, (node, revision, done) -> whenShown(revision, () -> done.accept(true)));
    }

    /// This node shows it, and its queues are served.
    void shown(long revision) {
        run(asked, () -> here = Math.max(here, revision), revision);
    }

    private void whenShown(long revision, Runnable then) {
        synchronized (asked) {
            if (revision > here) {
                if (asked.size() < MOST_ASKED) {
                    asked.merge(revision, List.of(then), TopologyEverywhere::joined);
                }
                return;
            }
        }
        then.run();
    }

    private static List<Runnable> joined(List<Runnable> before, List<Runnable> more) {
        return Stream.concat(before.stream(), more.stream()).toList();
    }

    /// Takes out what waits for `revision` or an earlier one, and runs it.
    private static void run(TreeMap<Long, List<Runnable>> waiting, Runnable first, long revision) {
        List<Runnable> ready;
        synchronized (waiting) {
            first.run();
            var upTo = waiting.headMap(revision, true);
            ready = upTo.values().stream().flatMap(List::stream).toList();
            upTo.clear();
        }
        ready.forEach(Runnable::run);
    }

    @Override
    public TopologyView view() {
        return served.view();
    }

    @Override
    public CompletableFuture<TopologyOutcome> change(TopologyChange change) {
        return served.change(change).thenCompose(this::everywhere);
    }

    @Override
    public CompletableFuture<Void> latest() {
        return served.latest();
    }

    @Override
    public CompletableFuture<TopologyOutcome> connectionClosed(String owner) {
        return served.connectionClosed(owner);
    }

    private CompletableFuture<TopologyOutcome> everywhere(TopologyOutcome outcome) {
        long revision = view().revision();
        if (revision <= everywhere || !(outcome instanceof TopologyOutcome.Done)) {
            return CompletableFuture.completedFuture(outcome);
        }
        CompletableFuture<TopologyOutcome> answer = new CompletableFuture<>();
        synchronized (changes) {
            changes.merge(
                    revision, List.of(() -> answer.complete(outcome)), TopologyEverywhere::joined);
            if (asking) {
                return answer;
            }
            asking = true;
        }
        ask();
        return answer;
    }

    private void ask() {
        long revision = view().revision();
        List<Integer> others = questions.transport().others().stream().filter(reached::test).toList();
        AtomicInteger open = new AtomicInteger(1);
        Runnable said =
                () -> {
                    if (open.decrementAndGet() == 0) {
                        answered(revision);
                    }
                };
        for (int node : others) {
            boolean waits = !silent.contains(node);
            if (waits) {
                open.incrementAndGet();
            }
            questions.call(
                    node,
                    SHOWN,
                    revision,
                    answer -> {
                        if (answer.isPresent()) {
                            silent.remove(node);
                        } else {
                            silent.add(node);
                        }
                        if (waits) {
                            said.run();
                        }
                    });
        }
        said.run();
    }

    private void answered(long revision) {
        run(changes, () -> everywhere = Math.max(everywhere, revision), revision);
        synchronized (changes) {
            if (changes.isEmpty()) {
                asking = false;
                return;
            }
        }
        ask();
    }
}
