package io.mainstay.messaging.service;

import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.queue.remote.QueueFigures;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Numbers of queues as other nodes know them, some seconds old. Thread-safe.
final class FarFigures {

    private final PeerRpc questions;
    private final RpcMethod<Long, QueueFigures> kind;

    /// By node; each replaced as a whole.
    private final Map<Integer, Map<Long, QueueStats>> byNode = new ConcurrentHashMap<>();

    /// @param kind which numbers
    /// @param own what this node tells of them, by id
    FarFigures(
            PeerRpc questions,
            RpcMethod<Long, QueueFigures> kind,
            Supplier<SortedMap<Long, QueueStats>> own) {
        this.questions = questions;
        this.kind = kind;
        questions.serve(
                kind, (node, behind, done) -> done.accept(QueueFigures.of(own.get(), behind)));
    }

    /// Asks all others; called every some seconds.
    void refresh() {
        byNode.keySet().retainAll(questions.transport().others());
        questions.transport().others().forEach(node -> ask(node, -1, new TreeMap<>()));
    }

    private void ask(int node, long behind, SortedMap<Long, QueueStats> known) {
        questions.call(
                node,
                kind,
                behind,
                answer ->
                        answer.ifPresent(
                                figures -> {
                                    known.putAll(figures.byQueue());
                                    if (figures.more()) {
                                        ask(node, known.lastKey(), known);
                                    } else {
                                        byNode.put(node, known);
                                    }
                                }));
    }

    /// What each node that knows the queue told of it.
    List<QueueStats> all(long queue) {
        return byNode.values().stream()
                .map(its -> its.get(queue))
                .filter(Objects::nonNull)
                .toList();
    }

    /// `null` if no node has told of the queue.
    @Nullable QueueStats of(long queue) {
        for (Map<Long, QueueStats> its : byNode.values()) {
            QueueStats stats = its.get(queue);
            if (stats != null) {
                return stats;
            }
        }
        return null;
    }
}
