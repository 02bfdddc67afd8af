package io.mainstay.messaging.queue.state;

import io.mainstay.common.Check;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.command.QueueCommand.Once;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.PublishChunked;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The transactions that a raft group has prepared. They never expire: only their decider knows the
/// outcome. Written by [QueueMachine]; the dispatcher reads it on the same thread.
public final class PreparedTransactions {

    private record Prepared(int decider, List<QueueCommand> commands) {}

    private record Reservation(long messages, long bytes) {
        static final Reservation NONE = new Reservation(0, 0);
    }

    private final LinkedHashMap<CommitId, Prepared> byId = new LinkedHashMap<>();

    /// By queue. Derived from the commands.
    private final Map<Long, Reservation> reservations = new HashMap<>();

    PreparedTransactions() {}

    /// Returns a live view, the oldest first.
    public Set<CommitId> ids() {
        return Collections.unmodifiableSet(byId.keySet());
    }

    public boolean contains(CommitId id) {
        return byId.containsKey(id);
    }

    public boolean isTarget(long queue) {
        return reservations.containsKey(queue);
    }

    public int deciderOf(CommitId id) {
        return get(id).decider;
    }

    /// Includes the rejected messages.
    public List<Settle> acksOf(CommitId id) {
        return get(id).commands.stream()
                .map(
                        command ->
                                command instanceof BeginHandoff reject
                                        ? new Settle(
                                                reject.source(),
                                                new long[] {reject.key(), reject.key()})
                                        : command)
                .filter(Settle.class::isInstance)
                .map(Settle.class::cast)
                .toList();
    }

    private Prepared get(CommitId id) {
        return Check.present(byId.get(id), "%s is not prepared", id);
    }

    /// Returns false if the transaction is prepared already.
    boolean begin(CommitId id, int decider) {
        return byId.putIfAbsent(id, new Prepared(decider, new ArrayList<>())) == null;
    }

    void add(CommitId id, QueueCommand command) {
        get(id).commands.add(command);
        reserve(command, 1);
    }

    /// Removes a transaction and returns its commands; none if it is not prepared.
    List<QueueCommand> take(CommitId id) {
        Prepared taken = byId.remove(id);
        if (taken == null) {
            return List.of();
        }
        taken.commands.forEach(command -> reserve(command, -1));
        return taken.commands;
    }

    private void reserve(QueueCommand command, int count) {
        switch (command) {
            case Once once -> reserve(once.publish(), count);
            case Publish publish -> reserve(publish.targets(), count, publish.bodyBytes());
            case PublishChunked publish -> reserve(publish.targets(), count, publish.bodyBytes());
            default -> {}
        }
    }

    private void reserve(long[] targets, int count, long bodyBytes) {
        for (int i = 0; i < targets.length; i += 2) {
            Reservation before = reservations.getOrDefault(targets[i], Reservation.NONE);
            if (before.messages + count == 0) {
                reservations.remove(targets[i]);
            } else {
                reservations.put(
                        targets[i],
                        new Reservation(before.messages + count, before.bytes + count * bodyBytes));
            }
        }
    }

    /// Whether these messages fit into the queue besides the prepared ones.
    boolean leavesSpace(QueueState queue, long messages, long bodyBytes) {
        Reservation reserved =
                reservations.isEmpty()
                        ? Reservation.NONE
                        : reservations.getOrDefault(queue.id, Reservation.NONE);
        return !queue.wouldReject(reserved.messages + messages, reserved.bytes + bodyBytes);
    }

    /// See [HeldCommands#forEachPayload].
    void forEachPayload(long from, long to, PayloadSink sink) {
        byId.values().forEach(each -> HeldCommands.forEachPayloadOf(each.commands, from, to, sink));
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    void clear() {
        byId.clear();
        reservations.clear();
    }

    /// ```
    /// count | for each transaction: process, number, decider, count, commands as in HeldCommands
    /// ```
    void write(QueueSnapshot.Writer out) {
        out.put(byId.size());
        byId.forEach(
                (id, prepared) -> {
                    out.put(id.process());
                    out.put(id.number());
                    out.put(prepared.decider);
                    out.put(prepared.commands.size());
                    prepared.commands.forEach(command -> HeldCommands.write(command, out));
                });
    }

    void read(StoredInput in) {
        for (long left = in.getLong(); left > 0; left--) {
            CommitId id = new CommitId(in.getLong(), in.getLong());
            begin(id, (int) in.getLong());
            for (long commands = in.getLong(); commands > 0; commands--) {
                add(id, HeldCommands.readCommand(in));
            }
        }
    }
}
