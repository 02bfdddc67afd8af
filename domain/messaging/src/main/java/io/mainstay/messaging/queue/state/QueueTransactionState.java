package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMachine.PayloadSink;

/// The replicated state of a raft group's unfinished transactions, and the payloads that it retains.
final class QueueTransactionState {

    final HeldCommands held = new HeldCommands();
    final PreparedTransactions prepared = new PreparedTransactions();
    final CommitDecisions decisions = new CommitDecisions();

    void forEachPayload(long from, long to, PayloadSink sink) {
        held.forEachPayload(from, to, sink);
        prepared.forEachPayload(from, to, sink);
    }

    long lowestAddress() {
        long[] lowest = {Long.MAX_VALUE};
        forEachPayload(0, Long.MAX_VALUE, (address, _) -> lowest[0] = Math.min(lowest[0], address));
        return lowest[0];
    }

    /// See [StateMachine#livePayloadBytes()].
    long bytes() {
        long[] sum = new long[1];
        forEachPayload(
                0,
                Long.MAX_VALUE,
                (_, bytes) -> sum[0] += bytes + StateMachine.PAYLOAD_OVERHEAD_BYTES);
        return sum[0];
    }

    void clear() {
        held.clear();
        prepared.clear();
        decisions.clear();
    }
}
