package io.mainstay.kernel.cluster;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/// Proposes [MemberCommand]s to the `meta` raft group.
final class MemberCommandSubmitter {
    private static final Duration REMOVE_TIMEOUT = Duration.ofSeconds(30);

    private static final long MAX_PENDING_BYTES = 1 << 20;

    private static final int MAX_UPDATE_ATTEMPTS = 20;

    private final CommandWriter<MemberOutcome> writer;
    private final MembersMachine machine;

    MemberCommandSubmitter(RaftGroup meta, MembersMachine machine) {
        this.machine = machine;
        this.writer = new CommandWriter<>(meta, MachineId.MEMBERS, MAX_PENDING_BYTES);
    }

    /// Proposes a command. The future completes on the apply thread, once this node's view of the
    /// members includes the change.
    CompletableFuture<MemberOutcome> submit(MemberCommand command) {
        CompletableFuture<MemberOutcome> done = new CompletableFuture<>();
        writer.write(
                EncodedCommand.of(MemberCommand.CODEC, command, true),
                result -> done.complete(outcomeOf(result)));
        return done;
    }

    /// Changes a member. After a concurrent update, `change` is called again with its result.
    CompletableFuture<MemberOutcome> update(int node, UnaryOperator<ClusterMember> change) {
        return update(node, change, 1);
    }

    private CompletableFuture<MemberOutcome> update(
            int node, UnaryOperator<ClusterMember> change, int attempt) {
        ClusterMember known = machine.members().byNode().get(node);
        if (known == null) {
            return CompletableFuture.completedFuture(
                    new MemberOutcome.Rejected("There is no node " + node + "."));
        }
        ClusterMember changed = change.apply(known);
        return submit(new MemberCommand.UpdateIf(known, changed))
                .thenCompose(
                        outcome ->
                                outcome.equals(MemberOutcome.Rejected.CONFLICT)
                                                && attempt < MAX_UPDATE_ATTEMPTS
                                        ? update(node, change, attempt + 1)
                                        : CompletableFuture.completedFuture(outcome));
    }

    private static MemberOutcome outcomeOf(Result<MemberOutcome> result) {
        return switch (result) {
            case Result.Applied(MemberOutcome outcome) -> outcome;
            case Result.Rejected(var reason, String message) ->
                    new MemberOutcome.Rejected(
                            reason == ProposalOutcome.Reason.UNAVAILABLE
                                    ? message + "; " + ClusterJoiner.RETRY_HINT
                                    : message);
            case Result.Unknown(String message) ->
                    new MemberOutcome.Rejected(
                            "The outcome of the membership change is unknown (%s); %s"
                                    .formatted(message, ClusterJoiner.RETRY_HINT));
        };
    }

    /// Turns a rejection into a failed future that carries its reason.
    static CompletableFuture<ClusterMember> requireSuccess(
            CompletableFuture<MemberOutcome> outcome) {
        return outcome.thenCompose(
                result ->
                        switch (result) {
                            case MemberOutcome.Done(ClusterMember member) ->
                                    CompletableFuture.completedFuture(member);
                            case MemberOutcome.Rejected(String reason) ->
                                    CompletableFuture.failedFuture(new IOException(reason));
                        });
    }

    /// Removes a member even if data is lost with it, and blocks until that is done.
    void removeAndWait(int node) throws IOException {
        try {
            requireSuccess(submit(MemberCommand.leave(node, false)))
                    .get(REMOVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("Cannot remove the other nodes from the cluster: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
