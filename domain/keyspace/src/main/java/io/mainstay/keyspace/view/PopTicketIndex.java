package io.mainstay.keyspace.view;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/// All [PopTicket]s by id, and the waiting ones by key in the order in which they blocked. Immutable.
public record PopTicketIndex(
        CountedTree<PopTicket> byId, CountedTree<Wait> waits, UnclaimedEntries unclaimed) {
    public static final PopTicketIndex EMPTY =
            new PopTicketIndex(CountedTree.empty(), CountedTree.empty(), UnclaimedEntries.EMPTY);

    /// @param usedBytes its share of the ticket's heap
    public record Wait(byte[] key, PopTicket ticket, long usedBytes) implements Weighted {
        int orderTo(String namespace, int database) {
            int order = ticket.request().namespace().compareTo(namespace);
            return order != 0 ? order : Integer.compare(ticket.request().database(), database);
        }

        int orderTo(String namespace, int database, byte[] otherKey, String type) {
            int order = orderTo(namespace, database);
            order = order != 0 ? order : Arrays.compareUnsigned(key, otherKey);
            return order != 0 ? order : ticket.request().type().compareTo(type);
        }

        int orderTo(String namespace, int database, byte[] otherKey, String type, byte[] group) {
            int order = orderTo(namespace, database, otherKey, type);
            return order != 0 ? order : Arrays.compareUnsigned(ticket.request().group(), group);
        }

        int orderTo(byte[] otherKey, PopTicket.Request other) {
            int order =
                    orderTo(
                            other.namespace(),
                            other.database(),
                            otherKey,
                            other.type(),
                            other.group());
            return order != 0 ? order : Long.compare(ticket.request().order(), other.order());
        }
    }

    public @Nullable PopTicket find(PopTicket.Id id) {
        return byId.find(ticket -> ticket.id().compareTo(id));
    }

    public List<PopTicket> ofRun(long run) {
        return byId.slice(
                byId.countWhile(ticket -> ticket.id().run() < run),
                byId.countWhile(ticket -> ticket.id().run() <= run));
    }

    public List<PopTicket> ofNamespace(String namespace) {
        return byId.slice(0, byId.size()).stream()
                .filter(ticket -> ticket.request().namespace().equals(namespace))
                .toList();
    }

    public @Nullable PopTicket firstWaiter(
            String namespace, int database, byte[] key, String type) {
        int at = waits.countWhile(wait -> wait.orderTo(namespace, database, key, type) < 0);
        return at < waits.size() && waits.get(at).orderTo(namespace, database, key, type) == 0
                ? waits.get(at).ticket
                : null;
    }

    /// Returns the oldest blocked consumer of a stream's first consumer group that has one.
    ///
    /// @param fromGroup groups with a lower name are skipped
    public @Nullable PopTicket firstConsumer(
            String namespace, int database, byte[] key, byte[] fromGroup) {
        int at =
                waits.countWhile(
                        wait -> wait.orderTo(namespace, database, key, "stream", fromGroup) < 0);
        return at < waits.size() && waits.get(at).orderTo(namespace, database, key, "stream") == 0
                ? waits.get(at).ticket
                : null;
    }

    /// Returns the heap of the tickets that have stopped waiting.
    public long servedBytes() {
        return usedBytes() - waits.usedBytes();
    }

    long usedBytes() {
        return byId.usedBytes() + unclaimed.rows().usedBytes();
    }

    /// Returns the whole elements of a served ticket, which itself has only the IDs of stream entries.
    public List<PoppedElements> elementsOf(PopTicket served) {
        return served.popped().stream().map(unclaimed::withFields).toList();
    }

    public List<Wait> waitsIn(String namespace, int database) {
        return waits.slice(
                waits.countWhile(wait -> wait.orderTo(namespace, database) < 0),
                waits.countWhile(wait -> wait.orderTo(namespace, database) <= 0));
    }

    /// Adds the ticket, or replaces the one with its id.
    public PopTicketIndex with(PopTicket ticket) {
        CountedTree<Wait> changed = waitsWithout(ticket.id());
        if (ticket.isWaiting()) {
            long share = ticket.requestBytes() / ticket.request().keys().size();
            for (byte[] key : ticket.request().keys()) {
                changed =
                        changed.put(
                                wait -> wait.orderTo(key, ticket.request()),
                                new Wait(key, ticket, share));
            }
        }
        return new PopTicketIndex(
                byId.put(
                        other -> other.id().compareTo(ticket.id()),
                        ticket.isWaiting() ? ticket : ticket.withoutFields()),
                changed,
                unclaimedWithout(ticket.id())
                        .count(ticket.isClaimed() ? List.of() : ticket.popped(), 1));
    }

    public PopTicketIndex without(PopTicket.Id id) {
        return new PopTicketIndex(
                byId.remove(ticket -> ticket.id().compareTo(id)),
                waitsWithout(id),
                unclaimedWithout(id));
    }

    private UnclaimedEntries unclaimedWithout(PopTicket.Id id) {
        return find(id) instanceof PopTicket old && !old.isClaimed()
                ? unclaimed.count(old.popped(), -1)
                : unclaimed;
    }

    private CountedTree<Wait> waitsWithout(PopTicket.Id id) {
        CountedTree<Wait> rest = waits;
        if (find(id) instanceof PopTicket old && old.isWaiting()) {
            for (byte[] key : old.request().keys()) {
                rest = rest.remove(wait -> wait.orderTo(key, old.request()));
            }
        }
        return rest;
    }
}
