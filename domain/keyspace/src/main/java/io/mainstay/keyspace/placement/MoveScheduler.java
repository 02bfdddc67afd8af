package io.mainstay.keyspace.placement;

import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.NamespacePlacement.Move;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyspaceMachine;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// Keeps a [SlotMover] running for each move out of a group, during one term of its leader.
final class MoveScheduler implements AutoCloseable {
    private final PlacementParts node;
    private final LeaderContext<KeyspaceMachine, CommandOutcome> term;

    /// By namespace. Changed only on the loop.
    private final Map<String, SlotMover> movers = new ConcurrentSkipListMap<>();

    private volatile boolean isClosed;

    MoveScheduler(PlacementParts node, LeaderContext<KeyspaceMachine, CommandOutcome> term) {
        this.node = node;
        this.term = term;
    }

    void tick() {
        movers.values().removeIf(SlotMover::hasEnded);
        for (NamespacePlacement row : node.directory().rows().values()) {
            if (row.move() instanceof Move move && move.source() == term.replica().id()) {
                movers.computeIfAbsent(
                        row.namespace(), _ -> new SlotMover(node, term.replica(), row, move));
            }
        }
        movers.values().forEach(isClosed ? SlotMover::end : SlotMover::tick);
    }

    @Override
    public void close() {
        isClosed = true;
        if (!movers.isEmpty()) {
            node.loop().execute(this::tick);
        }
    }
}
