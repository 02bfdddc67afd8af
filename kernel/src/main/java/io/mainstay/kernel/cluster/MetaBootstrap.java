package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;

import java.util.concurrent.CompletableFuture;

/// The first word in `meta`: until it is there, each node only assumes where things lie.
public final class MetaBootstrap {

    private MetaBootstrap() {}

    /// Has everybody write at a higher level.
    ///
    /// @param release this one, as users know it
    public static CompletableFuture<ProposalOutcome> raiseFormatLevel(RaftGroup meta, int level, String release) {
        CompletableFuture<ProposalOutcome> done = new CompletableFuture<>();
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, done::complete);
        proposal.add(
                MachineId.PLACEMENT,
                PlacementCommand.LEVEL,
                PlacementCommand.encode(new PlacementCommand.Raise(level, release)));
        meta.submit(proposal, true);
        return done;
    }

    /// Writes down what this node has assumed, at the newest format level, unless the log says it already.
    ///
    /// @param release this one, as users know it
    /// @return what became of it; at once if there is nothing to do
    public static CompletableFuture<ProposalOutcome> bootstrap(
            RaftGroup meta, PlacementMachine machine, String release) {
        CompletableFuture<ProposalOutcome> done = new CompletableFuture<>();
        if (machine.isBootstrapped()) {
            done.complete(new ProposalOutcome.Accepted(0));
            return done;
        }
        Placement placement = machine.placement().withLevel(FormatLevel.NEWEST, release);
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, done::complete);
        proposal.add(
                MachineId.PLACEMENT,
                PlacementCommand.LEVEL,
                PlacementCommand.encode(new PlacementCommand.Bootstrap(placement)));
        // A full disk must not keep a node from starting.
        meta.proposeFreeing(proposal);
        return done;
    }
}
