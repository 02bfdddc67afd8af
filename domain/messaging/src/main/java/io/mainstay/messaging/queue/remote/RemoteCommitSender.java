package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.leader.CommitResult;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Sends transactions to the remote leader of a raft group.
record RemoteCommitSender(LeaderChannel channel, RemoteSessionManager manager)
        implements CommitSequencer.Transport {

    @Override
    public void send(
            CommitSequencer.Step step, Numbered numbered, Consumer<CommitResult> onResult) {
        channel.call(
                call -> toRequest(call, step, numbered),
                response -> {
                    CommitResult result = ((SessionResponse.Committed) response).result();
                    if (result == CommitResult.NOT_LEADER) {
                        // Reopen the channel, so that the retry goes to the next leader as soon as
                        // there is one.
                        channel.onDisconnected();
                    }
                    onResult.accept(result);
                },
                () -> {
                    deleteLostTargets(step);
                    onResult.accept(CommitResult.FAILED);
                });
    }

    /// Otherwise every retry of the transaction would fail until the node returns.
    private void deleteLostTargets(CommitSequencer.Step step) {
        if (manager.isLost(channel)) {
            Set<Long> queues = new TreeSet<>();
            step.messages().forEach(each -> LostQueueDeleter.addTargets(each.targets(), queues));
            manager.lostQueues.delete(queues);
        }
    }

    private SessionRequest toRequest(long call, CommitSequencer.Step step, Numbered numbered) {
        var commit =
                new SessionRequest.Commit(
                        call,
                        numbered.sender(),
                        numbered.number(),
                        step.level(),
                        step.messages().stream()
                                .map(
                                        item ->
                                                new SessionRequest.Published(
                                                        item.message(), item.targets()))
                                .toList(),
                        step.settles().stream().map(RemoteCommitSender::toRequest).toList(),
                        manager.revision());
        return step.role() instanceof CommitRole role
                ? new SessionRequest.CommitPhase(role, commit)
                : commit;
    }

    private static SessionRequest.Settled toRequest(PendingSettlement item) {
        long consumer =
                unwrap(item.consumer()) instanceof RemoteConsumer remote ? remote.number() : 0;
        return new SessionRequest.Settled(
                item.queue().id(), consumer, item.sequence(), item.settlement());
    }

    /// Returns the consumer that the leader knows, for a consumer that may have failed over.
    static @Nullable QueueConsumer unwrap(@Nullable QueueConsumer consumer) {
        return consumer instanceof FailoverConsumer failover ? failover.delegate() : consumer;
    }
}
