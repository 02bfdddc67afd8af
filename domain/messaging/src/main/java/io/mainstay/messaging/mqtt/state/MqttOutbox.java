package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.VhostId;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The accepted messages that the leader has not yet forwarded to their queues.
public final class MqttOutbox {

    private static final FieldCodec<Entry> ENTRY_CODEC = FieldCodec.of(Entry.class);

    public static final int MAX_REJECTED = 4_096;

    @Encoded
    public record Entry(long sequence, VhostId vhost, MqttApplicationMessage message) {}

    /// Snapshots do not record clients, so a restored entry counts for every client.
    private static final long ANY_CLIENT = Long.MAX_VALUE;

    /// @param client the hash of the publisher's client id, or [#ANY_CLIENT]
    private record ClientSequence(long client, long sequence) {}

    /// @param hasPublisher false for a will, and for a restored entry, which may be one
    private record Pending(Entry entry, long client, boolean hasPublisher) {}

    private final TreeMap<Long, Pending> entries = new TreeMap<>();

    /// Differs between replicas, so no command may depend on it.
    private final TreeSet<ClientSequence> byClient =
            new TreeSet<>(
                    Comparator.comparingLong(ClientSequence::client)
                            .thenComparingLong(ClientSequence::sequence));

    /// The latest sequences that a queue rejected, for publishers that ask a new leader.
    private final TreeSet<Long> rejected = new TreeSet<>();

    private long bytes;

    void add(long sequence, VhostKey client, MqttApplicationMessage message, boolean isWill) {
        add(new Entry(sequence, client.vhost(), message), client.hashCode(), !isWill);
    }

    private void add(Entry entry, long client, boolean hasPublisher) {
        entries.put(entry.sequence, new Pending(entry, client, hasPublisher));
        byClient.add(new ClientSequence(client, entry.sequence));
        bytes += entry.message.weight();
    }

    void remove(MqttCommand.Forwarded forwarded) {
        for (long sequence : forwarded.sequences()) {
            Pending removed = entries.remove(sequence);
            if (removed != null) {
                byClient.remove(new ClientSequence(removed.client, sequence));
                bytes -= removed.entry.message.weight();
            }
        }
        rejected.addAll(forwarded.rejected());
        while (rejected.size() > MAX_REJECTED) {
            rejected.removeFirst();
        }
    }

    public List<Entry> after(long sequence) {
        return entries.tailMap(sequence, false).values().stream().map(Pending::entry).toList();
    }

    Set<Long> withoutPublisherAfter(long sequence) {
        return entries.tailMap(sequence, false).values().stream()
                .filter(pending -> !pending.hasPublisher)
                .map(pending -> pending.entry.sequence)
                .collect(Collectors.toSet());
    }

    /// Returns the lowest sequence that may be from the client, or `Long.MAX_VALUE`.
    long firstSequence(VhostKey client) {
        return Math.min(firstIndexed(client.hashCode()), firstIndexed(ANY_CLIENT));
    }

    private long firstIndexed(long client) {
        ClientSequence first = byClient.ceiling(new ClientSequence(client, 0));
        return first != null && first.client == client ? first.sequence : Long.MAX_VALUE;
    }

    public List<Long> rejectedAfter(long sequence) {
        return List.copyOf(rejected.tailSet(sequence, false));
    }

    long bytes() {
        return bytes;
    }

    void write(FieldWriter out, Runnable endOfItem) {
        out.count(entries.size());
        for (Pending pending : entries.values()) {
            ENTRY_CODEC.write(out, pending.entry);
            endOfItem.run();
        }
        FieldCodec.LONG.writeAll(out, rejected);
    }

    void read(FieldReader in) {
        ENTRY_CODEC.readAll(in).forEach(entry -> add(entry, ANY_CLIENT, false));
        rejected.addAll(FieldCodec.LONG.readAll(in));
    }
}
