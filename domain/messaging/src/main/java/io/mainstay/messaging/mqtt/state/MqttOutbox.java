package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.VhostId;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// The accepted messages that the leader has not yet forwarded to their queues.
public final class MqttOutbox {

    private static final FieldCodec<Entry> ENTRY_CODEC = FieldCodec.of(Entry.class);

    public static final int MAX_REJECTED = 4_096;

    @Encoded
    public record Entry(long sequence, VhostId vhost, MqttApplicationMessage message) {}

    private final TreeMap<Long, Entry> entries = new TreeMap<>();

    /// The latest sequences that a queue rejected, for publishers that ask a new leader.
    private final TreeSet<Long> rejected = new TreeSet<>();

    private long bytes;

    void add(Entry entry) {
        entries.put(entry.sequence, entry);
        bytes += entry.message.weight();
    }

    void remove(MqttCommand.Forwarded forwarded) {
        for (long sequence : forwarded.sequences()) {
            Entry entry = entries.remove(sequence);
            bytes -= entry == null ? 0 : entry.message.weight();
        }
        rejected.addAll(forwarded.rejected());
        while (rejected.size() > MAX_REJECTED) {
            rejected.removeFirst();
        }
    }

    public List<Entry> after(long sequence) {
        return List.copyOf(entries.tailMap(sequence, false).values());
    }

    public List<Long> rejectedAfter(long sequence) {
        return List.copyOf(rejected.tailSet(sequence, false));
    }

    long bytes() {
        return bytes;
    }

    void write(FieldWriter out, Runnable endOfItem) {
        out.count(entries.size());
        for (Entry entry : entries.values()) {
            ENTRY_CODEC.write(out, entry);
            endOfItem.run();
        }
        FieldCodec.LONG.writeAll(out, rejected);
    }

    void read(FieldReader in) {
        ENTRY_CODEC.readAll(in).forEach(this::add);
        rejected.addAll(FieldCodec.LONG.readAll(in));
    }
}
