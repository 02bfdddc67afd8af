package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.placement.DataGroupCommand;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Writes the initial [Placement], which maps services and queues to raft groups, to the metadata
/// raft group `meta`. Until that entry exists, each node assumes a placement locally.
public final class MetaBootstrap {

    private MetaBootstrap() {}

    /// Raises the format level at which all nodes write.
    ///
    /// @param release the user-visible version of this program
    public static CompletableFuture<ProposalOutcome> raiseFormatLevel(
            RaftGroup meta, int level, String release) {
        CompletableFuture<ProposalOutcome> done = new CompletableFuture<>();
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, done::complete);
        proposal.add(
                MachineId.PLACEMENT,
                PlacementCommand.LEVEL,
                PlacementCommand.encode(new PlacementCommand.Raise(level, release)));
        meta.submit(proposal, true);
        return done;
    }

    /// Proposes this node's assumed placement at the newest format level, unless the log already
    /// has a placement.
    ///
    /// @param release the user-visible version of this program
    /// @param minFactor the minimum replication factor of a new cluster; 0 for an upgraded one
    /// @return the outcome, which is complete at once if there is nothing to do
    public static CompletableFuture<ProposalOutcome> bootstrap(
            RaftGroup meta, PlacementMachine machine, String release, int minFactor) {
        CompletableFuture<ProposalOutcome> done = new CompletableFuture<>();
        if (machine.isBootstrapped()) {
            done.complete(new ProposalOutcome.Applied(0, List.of()));
            return done;
        }
        Placement placement = machine.placement().withLevel(FormatLevel.NEWEST, release);
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, done::complete);
        proposal.add(
                MachineId.PLACEMENT,
                PlacementCommand.LEVEL,
                PlacementCommand.encode(new PlacementCommand.Bootstrap(placement)));
        if (minFactor > 0) {
            proposal.add(
                    MachineId.DATA_GROUPS,
                    DataGroupCommand.LEVEL,
                    DataGroupCommand.CODEC.encode(new DataGroupCommand.SetMinFactor(minFactor)));
        }
        // A full disk must not keep a node from starting.
        meta.proposeFreeing(proposal);
        return done;
    }
}
