package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.api.PayloadPreview;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.VhostId;
import io.mainstay.messaging.mqtt.rules.MqttTopics;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The retained messages, ordered by topic.
public final class RetainedStore {
    private static final int MAX_PAGE_BYTES = 64 << 10;
    private static final int MAX_SCANNED = 4_096;

    /// @param after the last topic of the previous page, or empty
    @Encoded
    public record PageRequest(VhostId vhost, String filter, String after) {}

    /// @param next the `after` of the next page, or `null` at the end
    @Encoded
    public record Page(List<MqttApplicationMessage> messages, @Nullable String next) {}

    private record Deadline(long timeMs, VhostKey key) {}

    private final TreeMap<VhostKey, MqttApplicationMessage> messages = new TreeMap<>();
    private final TreeSet<Deadline> deadlines =
            new TreeSet<>(Comparator.comparingLong(Deadline::timeMs).thenComparing(Deadline::key));
    private final NamespaceBytes namespaceBytes;
    private long bytes;

    RetainedStore(NamespaceBytes namespaceBytes) {
        this.namespaceBytes = namespaceBytes;
    }

    /// Stores a message, or with an empty payload removes the topic's.
    ///
    /// @return false if the store would grow beyond `limitBytes`
    boolean put(VhostId vhost, MqttApplicationMessage message, long limitBytes) {
        VhostKey key = new VhostKey(vhost, message.topic());
        MqttApplicationMessage old = messages.get(key);
        long growth = message.weight() - (old == null ? 0 : old.weight());
        if (message.payload().length > 0 && growth > 0 && bytes + growth > limitBytes) {
            return false;
        }
        remove(key);
        if (message.payload().length > 0) {
            messages.put(key, message);
            bytes += message.weight();
            namespaceBytes.add(vhost.namespace(), message.weight());
            if (message.expiresMs() != MqttApplicationMessage.NEVER) {
                deadlines.add(new Deadline(message.expiresMs(), key));
            }
        }
        return true;
    }

    /// Returns whether the topic had a message.
    boolean remove(VhostKey key) {
        MqttApplicationMessage old = messages.remove(key);
        if (old != null) {
            bytes -= old.weight();
            namespaceBytes.add(key.vhost().namespace(), -old.weight());
            deadlines.remove(new Deadline(old.expiresMs(), key));
        }
        return old != null;
    }

    List<MqttAdmin.RetainedSummary> list(VhostId vhost, MqttAdmin.NameRange range) {
        return VhostKey.select(messages, vhost, range).stream()
                .map(RetainedStore::summaryOf)
                .toList();
    }

    private static MqttAdmin.RetainedSummary summaryOf(MqttApplicationMessage message) {
        return new MqttAdmin.RetainedSummary(
                message.topic(),
                message.qos(),
                message.expiresMs(),
                PayloadPreview.of(message.payload().length, ByteBuffer.wrap(message.payload())));
    }

    /// Returns the next matching messages. The work is bounded, so a page before the last may be empty.
    public Page page(PageRequest request) {
        String prefix = MqttTopics.literalPrefix(request.filter);
        boolean isExact = !MqttTopics.hasWildcard(request.filter);
        boolean isFirst = request.after.isEmpty();
        List<MqttApplicationMessage> found = new ArrayList<>();
        long foundBytes = 0;
        int scanned = 0;
        for (var entry :
                messages.tailMap(
                                new VhostKey(request.vhost, isFirst ? prefix : request.after),
                                isFirst)
                        .entrySet()) {
            String topic = entry.getKey().name();
            if (!entry.getKey().vhost().equals(request.vhost)
                    || !(isExact ? topic.equals(prefix) : topic.startsWith(prefix))) {
                break;
            }
            if (MqttTopics.matches(request.filter, topic)) {
                found.add(entry.getValue());
                foundBytes += entry.getValue().weight();
            }
            if (++scanned == MAX_SCANNED || foundBytes >= MAX_PAGE_BYTES) {
                return new Page(found, topic);
            }
        }
        return new Page(found, null);
    }

    long nextDeadlineMs() {
        return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.first().timeMs;
    }

    void expire(long timeMs, int max) {
        for (int i = 0; i < max && nextDeadlineMs() <= timeMs; i++) {
            remove(deadlines.first().key);
        }
    }

    void drop(VhostId vhost) {
        List.copyOf(VhostKey.within(messages, vhost).keySet()).forEach(this::remove);
    }

    void collectVhosts(Set<VhostId> into) {
        VhostKey.collectVhosts(messages, into);
    }

    int size() {
        return messages.size();
    }

    long bytes() {
        return bytes;
    }

    void write(FieldWriter out, Runnable endOfItem) {
        out.number(messages.size());
        messages.forEach(
                (key, message) -> {
                    VhostId.write(out, key.vhost());
                    MqttApplicationMessage.CODEC.write(out, message);
                    endOfItem.run();
                });
    }

    void read(FieldReader in) {
        for (int left = in.count(1); left > 0; left--) {
            put(VhostId.read(in), MqttApplicationMessage.CODEC.read(in), Long.MAX_VALUE);
        }
    }
}
