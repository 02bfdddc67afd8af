package io.mainstay.keyspace.view;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.view.collection.KeyHasher;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The replicated state that makes the nodes one server to their clients. Immutable.
///
/// @param predatesRoles whether the keyspace was created below format level 6. Unused, but part of
///     the snapshot, whose digest replicas compare
/// @param runs the processes that may own subscriptions or tickets, by id
public record ClusterClients(
        boolean hasLevel6,
        boolean predatesRoles,
        int master,
        SortedMap<Long, Run> runs,
        SubscriberIndex subscribers,
        PopTicketIndex tickets,
        ReturnableIndex returnable) {
    /// The state of a keyspace that replicates nothing about clients.
    public static final ClusterClients LEVEL_5 = empty(false);

    /// @param revision that of the node's last change of subscribers, or 0 after a drop
    /// @param isDropped whether the node has added nothing since the leader dropped its clients
    public record Run(int node, long revision, boolean isDropped) {}

    public static ClusterClients empty(boolean hasLevel6) {
        return new ClusterClients(
                hasLevel6,
                !hasLevel6,
                -1,
                Collections.emptySortedMap(),
                SubscriberIndex.EMPTY,
                PopTicketIndex.EMPTY,
                ReturnableIndex.EMPTY);
    }

    public long usedBytes() {
        return subscribers.rows().usedBytes() + tickets.usedBytes() + returnable.rows().usedBytes();
    }

    public long revisionOf(long run) {
        return runs.get(run) instanceof Run known ? known.revision : 0;
    }

    public ClusterClients withMaster(int node) {
        return new ClusterClients(
                true, predatesRoles, node, runs, subscribers, tickets, returnable);
    }

    /// @param run null to remove it
    public ClusterClients withRun(long id, @Nullable Run run) {
        if (Objects.equals(run, runs.get(id))) {
            return this;
        }
        SortedMap<Long, Run> changed = new TreeMap<>(runs);
        changed.compute(id, (_, _) -> run);
        return new ClusterClients(
                true, predatesRoles, master, changed, subscribers, tickets, returnable);
    }

    public ClusterClients with(SubscriberIndex changed) {
        return new ClusterClients(
                hasLevel6, predatesRoles, master, runs, changed, tickets, returnable);
    }

    public ClusterClients with(PopTicketIndex changed) {
        return new ClusterClients(
                hasLevel6, predatesRoles, master, runs, subscribers, changed, returnable);
    }

    public ClusterClients with(ReturnableIndex changed) {
        return changed == returnable
                ? this
                : new ClusterClients(
                        hasLevel6, predatesRoles, master, runs, subscribers, tickets, changed);
    }

    public void write(FieldWriter out, Consumer<FieldWriter> drain) {
        out.flag(predatesRoles).number(master).number(runs.size());
        runs.forEach(
                (id, run) ->
                        out.number(id).number(run.node).number(run.revision).flag(run.isDropped));
        out.number(subscribers.rows().size());
        for (SubscriberIndex.Row row : subscribers.rows()) {
            SubscriberIndex.Row.CODEC.write(out, row);
            drain.accept(out);
        }
        out.number(tickets.byId().size());
        tickets.byId().forEach(ticket -> ticket.write(out, drain));
        tickets.unclaimed().write(out, drain);
        returnable.write(out, drain);
    }

    public static ClusterClients read(FieldReader in, KeyHasher hasher) {
        boolean predatesRoles = in.flag();
        int master = (int) in.number();
        SortedMap<Long, Run> runs = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            runs.put(in.number(), new Run((int) in.number(), in.number(), in.flag()));
        }
        var subscribers =
                new SubscriberIndex(
                        CountedTree.of(in.list(() -> SubscriberIndex.Row.CODEC.read(in))));
        PopTicketIndex tickets = PopTicketIndex.EMPTY;
        for (int left = in.count(1); left > 0; left--) {
            tickets = tickets.with(PopTicket.read(in, hasher));
        }
        return new ClusterClients(
                true,
                predatesRoles,
                master,
                runs,
                subscribers,
                new PopTicketIndex(
                        tickets.byId(), tickets.waits(), UnclaimedEntries.read(in, hasher)),
                ReturnableIndex.read(in, hasher));
    }
}
