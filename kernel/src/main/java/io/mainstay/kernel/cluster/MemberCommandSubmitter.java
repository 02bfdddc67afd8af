package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;

import java.util.concurrent.CompletableFuture;

/// The way of [MemberCommand]s into the log of `meta`.
final class MemberCommandSubmitter {

    private static final long MAX_PENDING_BYTES = 1 << 20;

    private final CommandBatcher<MemberOutcome> batcher;

    MemberCommandSubmitter(RaftGroup meta) {
        this.batcher =
                new CommandBatcher<>(
                        meta,
                        MachineId.MEMBERS,
                        MAX_PENDING_BYTES,
                        new CommandBatcher.FailureReplyFactory<>() {
                            @Override
                            public MemberOutcome rejected(ProposalOutcome.Rejected refused) {
                                return new MemberOutcome.Rejected(refused.message());
                            }

                            @Override
                            public MemberOutcome unknown(String message) {
                                return new MemberOutcome.Rejected(
                                        "The outcome of the membership change is unknown (%s); try again."
                                                .formatted(message));
                            }
                        });
    }

    /// Completes on the apply thread, when this node's view of the members shows it.
    CompletableFuture<MemberOutcome> submit(MemberCommand command) {
        CompletableFuture<MemberOutcome> done = new CompletableFuture<>();
        batcher.submit(
                MemberCommand.level(command), MemberCommand.encode(command), true, done::complete);
        return done;
    }
}
