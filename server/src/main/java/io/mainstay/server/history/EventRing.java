package io.mainstay.server.history;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A ring buffer of the latest events, in memory and in a file. Not thread-safe.
///
/// A slot of the file holds the event's number (8 bytes) and time (8 bytes), then in UTF-8 its
/// kind, a line feed and its text.
final class EventRing implements Closeable {

    private static final int SLOT_BYTES = 384;

    /// The space that a slot leaves for the text.
    static final int MAX_TEXT_BYTES = 340;

    private final int slots;
    private final Deque<HistoryEvent> events = new ArrayDeque<>();
    private final BestEffortFile<SlotFile> file;
    private long nextNumber;

    /// @param slots the number of events to retain
    EventRing(Disk disk, String name, int slots, Consumer<IOException> onFailure) {
        this.slots = slots;
        TreeMap<Long, HistoryEvent> found = new TreeMap<>();
        this.file =
                BestEffortFile.open(
                        () ->
                                SlotFile.open(
                                        disk,
                                        name,
                                        "number,atMs,kind,text",
                                        SLOT_BYTES,
                                        slots,
                                        (names, slot) -> read(slot, found)),
                        onFailure);
        found.values().forEach(this::remember);
        this.nextNumber = found.isEmpty() ? 0 : found.lastKey() + 1;
        file.use(
                it -> {
                    if (it.isNew()) {
                        for (Map.Entry<Long, HistoryEvent> event : found.entrySet()) {
                            it.put(slot(event.getKey()), encode(event.getKey(), event.getValue()));
                        }
                    }
                });
    }

    private static void read(ByteBuffer slot, TreeMap<Long, HistoryEvent> into) {
        long number = slot.getLong();
        long atMs = slot.getLong();
        String[] parts = StandardCharsets.UTF_8.decode(slot).toString().split("\n", 2);
        for (HistoryEvent.Kind kind : HistoryEvent.Kind.values()) {
            if (parts.length == 2 && kind.name().equals(parts[0])) {
                into.put(number, new HistoryEvent(atMs, kind, parts[1]));
            }
        }
    }

    private void remember(HistoryEvent event) {
        if (events.size() == slots) {
            events.removeFirst();
        }
        events.addLast(event);
    }

    /// Adds an event, replacing the oldest one if the ring is full. Truncates a text that is too
    /// long.
    void add(HistoryEvent event) {
        HistoryEvent truncated =
                new HistoryEvent(event.atMs(), event.kind(), truncate(event.text()));
        remember(truncated);
        long number = nextNumber++;
        file.use(it -> it.put(slot(number), encode(number, truncated)));
    }

    private int slot(long number) {
        return (int) (number % slots);
    }

    private static ByteBuffer encode(long number, HistoryEvent event) {
        byte[] text = (event.kind() + "\n" + event.text()).getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES + text.length);
        return bytes.putLong(number).putLong(event.atMs()).put(text).flip();
    }

    private static String truncate(String text) {
        String truncated = text;
        while (truncated.getBytes(StandardCharsets.UTF_8).length > MAX_TEXT_BYTES) {
            int end = Math.min(truncated.length(), MAX_TEXT_BYTES) - 8;
            truncated = truncated.substring(0, end) + "…";
        }
        return truncated;
    }

    /// Returns the latest event of a kind, or `null` if there is none.
    @Nullable HistoryEvent latest(HistoryEvent.Kind kind) {
        return events.reversed().stream()
                .filter(event -> event.kind() == kind)
                .findFirst()
                .orElse(null);
    }

    /// Returns the time of the latest event, or 0 if there is none.
    long latestMs() {
        return events.isEmpty() ? 0 : events.getLast().atMs();
    }

    /// Returns the events after `fromMs`, in the order in which they were added.
    List<HistoryEvent> since(long fromMs) {
        return events.stream().filter(event -> event.atMs() > fromMs).toList();
    }

    @Override
    public void close() {
        file.close();
    }
}
