package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/// What a session asks of the node that leads its raft group. Consumers and calls have numbers of
/// the session's own; the answer to a call is a [SessionResponse] with its number.
sealed interface SessionRequest {

    /// First of all.
    ///
    /// @param previousSessions the sessions in whose place this one comes, the latest last: all of
    ///     them, one or none may be known there. What that has in hand stays as it is until
    ///     [Ready]
    record Open(int group, long[] previousSessions) implements SessionRequest {}

    /// Everything was said that a leader must know of the time before it, or before this session.
    record Ready() implements SessionRequest {}

    /// @param spec its window stays where it is: deliveries are bounded by [Credit]
    /// @param resume `null`: it has not been subscribed before
    record Consume(long consumer, long queue, ConsumerSpec spec, @Nullable Resume resume)
            implements SessionRequest {}

    /// What a consumer brings that was subscribed before, at whichever leader.
    ///
    /// @param resumePoint as [SessionResponse.Subscribed] told it
    /// @param cancelled it is cancelled and has something in hand
    /// @param waitingBytes of deliveries that came and did not go on to the client
    /// @param unacked ranges: first and last sequence of each
    /// @param acknowledged what it acknowledged lately: likewise
    record Resume(
            long resumePoint, boolean cancelled, long waitingBytes, long[] unacked, long[] acknowledged) {}

    /// These were taken from the queue one by one, at whichever leader, and are not settled.
    ///
    /// @param ranges first and last sequence of each
    record RestoreUnacked(long queue, long[] ranges) implements SessionRequest {}

    /// @param ranges first and last sequence of each, of deliveries that the consumer has in hand and knows
    record Settle(long consumer, Settlement settlement, long[] ranges) implements SessionRequest {}

    /// Deliveries of so many bytes went on to the client: there is room for others.
    record Credit(long consumer, long bytes) implements SessionRequest {}

    record Cancel(long call, long consumer) implements SessionRequest {}

    /// It is cancelled and has nothing in hand.
    record Forget(long consumer) implements SessionRequest {}

    record Get(long call, long queue, boolean autoAck) implements SessionRequest {}

    record SettleGot(long queue, Settlement settlement, long[] sequences) implements SessionRequest {}

    record Peek(long call, long queue, int max, long maxBytes) implements SessionRequest {}

    record Purge(long call, long queue) implements SessionRequest {}

    record Inspect(long call, long queue) implements SessionRequest {}

    record CheckDelete(long call, long queue, boolean ifUnused, boolean ifEmpty) implements SessionRequest {}

    /// @param sender see [io.mainstay.messaging.queue.command.QueueCommand.Numbered]; a session has one commit under way in each raft group
    /// @param revision of the topology as the node that asks knows it
    record Commit(
            long call,
            long sender,
            long number,
            Durability level,
            List<Published> messages,
            List<Settled> settles,
            long revision)
            implements SessionRequest {

        /// The highest id among the queues that get a message.
        long newestQueue() {
            long newest = 0;
            for (Published published : messages) {
                for (int i = 0; i < published.targets.length; i += 2) {
                    newest = Math.max(newest, published.targets[i]);
                }
            }
            return newest;
        }
    }

    /// @param targets queue and lane in turn
    record Published(OutgoingMessage message, long[] targets) {}

    /// @param consumer 0: taken one by one
    record Settled(long queue, long consumer, long sequence, Settlement settlement) {}

    record Close(long call) implements SessionRequest {}

    /// Commands for the group's log, as [io.mainstay.kernel.group.Proposal#commands] has them.
    ///
    /// @param sender and `number`: see [io.mainstay.messaging.queue.command.QueueCommand.Numbered]
    /// @param newestQueue the highest id among the queues that they name
    /// @param revision of the topology as the node that asks knows it
    record Propose(
            long call,
            long sender,
            long number,
            long newestQueue,
            long revision,
            Durability level,
            ByteBuffer commands)
            implements SessionRequest {}

    // --- of no session: from node to node ---

    /// The node that asks leads the group since that term: it waits for what clients of the other one have in hand.
    record LeaderElected(int group, int term) implements SessionRequest {}

    /// All sessions of the node that asks have said [Ready] since it heard that the other one leads the group.
    record AllReady(int group, int term) implements SessionRequest {}
}
