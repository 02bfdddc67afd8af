package io.mainstay.kernel.archive;

import io.mainstay.kernel.archive.ArchivePoint.Cut;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.engine.LogMarker.Mark;
import io.mainstay.kernel.runtime.ConsistentCut;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/// Chooses the groups and the pause of each cut in one term of `meta`, and checks its result.
/// Guarded by its session.
final class CutPlanner {
    private static final long MIN_PAUSE_MS = 50;

    /// Longer than an election.
    private static final long LEADER_WAIT_NANOS = Duration.ofSeconds(10).toNanos();

    private final LogArchiver.Context context;
    private final ArchiveSource source;
    private final int term;
    private final Map<Integer, Long> leaderlessSince = new HashMap<>();

    /// Doubles after each failed cut, and halves after each successful one.
    private long pauseMs = MIN_PAUSE_MS;

    /// @param marks the ends of the groups that have a leader
    record Attempt(
            ArchiveSource.Groups groups,
            List<Integer> stale,
            String warning,
            boolean isFinal,
            CompletableFuture<Map<Integer, Mark>> marks) {}

    CutPlanner(LogArchiver.Context context, int term) {
        this.context = context;
        this.source = context.source();
        this.term = term;
    }

    Attempt begin() throws IOException {
        if (!context.platform().clock().isTrusted()) {
            throw new IOException("This node's clock differs from those of the others");
        }
        ArchiveSource.Groups groups = source.groups();
        List<Integer> stale = selectStale(groups.ids());
        String warning = stale.isEmpty() ? "" : source.describeStale(stale);
        List<Integer> led = groups.ids().stream().filter(id -> !stale.contains(id)).toList();
        long maxPauseMs = pauseMs;
        pauseMs = Math.min(2 * pauseMs, ConsistentCut.MAX_PAUSE_MS);
        boolean isFinal = context.groups().isFrozen();
        return new Attempt(
                groups,
                stale,
                warning,
                isFinal,
                (isFinal ? freezeAll() : CompletableFuture.completedFuture(true))
                        .thenCompose(_ -> context.cuts().take(led, maxPauseMs)));
    }

    private List<Integer> selectStale(List<Integer> groups) {
        long now = context.platform().clock().nanoTime();
        List<Integer> leaderless = groups.stream().filter(id -> source.leader(id) < 0).toList();
        leaderlessSince.keySet().retainAll(leaderless);
        return leaderless.stream()
                .filter(
                        id ->
                                now - leaderlessSince.computeIfAbsent(id, _ -> now)
                                        >= LEADER_WAIT_NANOS)
                .toList();
    }

    private CompletableFuture<Boolean> freezeAll() {
        CompletableFuture<Boolean> frozen = new CompletableFuture<>();
        context.rpc()
                .callAll(
                        LogArchiver.FREEZE,
                        true,
                        responses -> {
                            if (responses.byNode().keySet().containsAll(source.nodes())) {
                                frozen.complete(true);
                            } else {
                                frozen.completeExceptionally(
                                        new IOException(
                                                "Nodes %s have not stopped their writes for the promotion"
                                                        .formatted(responses.unresponsive())));
                            }
                        });
        return frozen;
    }

    /// @param archived returns the end that a stale group keeps
    Cut complete(Attempt attempt, Map<Integer, Mark> marks, IntFunction<Mark> archived)
            throws IOException {
        // A cut within its writer's term is after all points of earlier terms.
        if (!(marks.get(GroupKind.META.id(1)) instanceof Mark meta) || meta.term() != term) {
            throw new IOException("This node no longer leads the cluster");
        }
        if (!source.groups().equals(attempt.groups)) {
            throw new IOException("The raft groups of the cluster have just changed");
        }
        pauseMs = Math.max(MIN_PAUSE_MS, pauseMs / 4);
        Map<Integer, Mark> ends = new TreeMap<>(marks);
        attempt.stale.forEach(group -> ends.put(group, archived.apply(group)));
        return new Cut(
                context.platform().clock().wallMs(),
                ends,
                attempt.stale,
                attempt.warning,
                context.groups().nodeId(),
                context.groups().directoryId(),
                attempt.groups.initialCount(),
                attempt.isFinal);
    }
}
