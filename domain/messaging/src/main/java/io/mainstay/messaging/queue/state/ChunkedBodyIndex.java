package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;
import io.mainstay.common.StoredLength;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import java.util.function.LongPredicate;

/// Tracks the chunk locations of bodies that are too large for one command, both for enqueued
/// messages and for uploads in progress.
final class ChunkedBodyIndex {

    /// An upload that is idle for this long is abandoned.
    private static final long UPLOAD_TIMEOUT_MS = 600_000;

    private static final long NEVER = Long.MAX_VALUE;

    /// The chunks of each message, by message address, as pairs of address and size.
    private final TreeMap<Long, ChunkedBody> messages = new TreeMap<>();

    private final TreeMap<Key, Upload> uploads = new TreeMap<>();

    /// A lower bound of the uploads' times. Derived state that avoids scanning all uploads on each
    /// command.
    private long earliestMs = NEVER;

    private record Key(long process, long upload) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int processes = Long.compare(process, other.process);
            return processes != 0 ? processes : Long.compare(upload, other.upload);
        }
    }

    private record Upload(long timeMs, long[] chunks) {}

    /// @param references the number of queue entries that refer to the body
    private record ChunkedBody(int references, long[] chunks) {}

    void addChunk(long timeMs, long process, long upload, long address, int bytes) {
        Key key = new Key(process, upload);
        Upload previous = uploads.get(key);
        long[] chunkLocations =
                previous == null
                        ? new long[2]
                        : Arrays.copyOf(previous.chunks, previous.chunks.length + 2);
        chunkLocations[chunkLocations.length - 2] = address;
        chunkLocations[chunkLocations.length - 1] = bytes;
        uploads.put(key, new Upload(timeMs, chunkLocations));
        earliestMs = Math.min(earliestMs, timeMs);
    }

    /// Keeps an upload until it is [completed][#complete].
    void pin(long process, long upload) {
        uploads.computeIfPresent(
                new Key(process, upload), (_, found) -> new Upload(NEVER, found.chunks));
    }

    /// Drops the chunks of abandoned uploads. Cheap while there are none.
    void expire(long timeMs) {
        if (earliestMs < timeMs - UPLOAD_TIMEOUT_MS) {
            uploads.values().removeIf(old -> old.timeMs < timeMs - UPLOAD_TIMEOUT_MS);
            recomputeEarliest();
        }
    }

    private void recomputeEarliest() {
        earliestMs = NEVER;
        for (Upload upload : uploads.values()) {
            earliestMs = Math.min(earliestMs, upload.timeMs);
        }
    }

    /// Returns a time no later than the next upload's expiry; [Long#MAX_VALUE] if there are no
    /// uploads.
    long expiresMs() {
        return uploads.isEmpty() || earliestMs == NEVER
                ? NEVER
                : earliestMs + UPLOAD_TIMEOUT_MS + 1;
    }

    /// Returns whether all chunks of a message have arrived.
    boolean isComplete(long process, long upload, int chunks) {
        Upload found = uploads.get(new Key(process, upload));
        return found != null && found.chunks.length == 2 * chunks;
    }

    /// Removes an upload and returns its chunks; `null` if some are missing.
    long @Nullable [] complete(long process, long upload, int chunks) {
        Upload found = uploads.remove(new Key(process, upload));
        return found == null || found.chunks.length != 2 * chunks ? null : found.chunks;
    }

    void put(long address, int references, long[] chunkLocations) {
        messages.put(address, new ChunkedBody(references, chunkLocations));
    }

    void retain(long address) {
        messages.computeIfPresent(
                address, (_, body) -> new ChunkedBody(body.references + 1, body.chunks));
    }

    /// Releases one queue's reference to the message.
    void release(long address) {
        messages.computeIfPresent(
                address,
                (at, body) ->
                        body.references == 1
                                ? null
                                : new ChunkedBody(body.references - 1, body.chunks));
    }

    long @Nullable [] chunks(long address) {
        ChunkedBody body = messages.get(address);
        return body == null ? null : body.chunks;
    }

    /// Returns the lowest address of any chunk.
    long lowestAddress() {
        long lowest = lowestUploadAddress();
        for (ChunkedBody body : messages.values()) {
            lowest = Math.min(lowest, body.chunks[0]);
        }
        return lowest;
    }

    /// Returns `address`, or the lowest chunk of a message at or above it if that is lower.
    long lowestAddressFrom(long address) {
        long lowest = address;
        for (ChunkedBody body : messages.tailMap(address).values()) {
            lowest = Math.min(lowest, body.chunks[0]);
        }
        return lowest;
    }

    long lowestUploadAddress() {
        long lowest = Long.MAX_VALUE;
        for (Upload upload : uploads.values()) {
            lowest = Math.min(lowest, upload.chunks[0]);
        }
        return lowest;
    }

    /// Reports the chunks whose address is at least `from` and below `to`.
    void forEachPayload(long from, long to, PayloadSink sink) {
        messages.values().forEach(body -> chunks(body.chunks, from, to, sink));
        uploads.values().forEach(upload -> chunks(upload.chunks, from, to, sink));
    }

    /// Like [#forEachPayload], without the chunks that all their queues have evicted.
    ///
    /// @param countEvicting takes the addresses of a message and of one of its chunks
    void forEachLocalChunk(long from, long to, LongBinaryOperator countEvicting, PayloadSink sink) {
        messages.forEach(
                (message, body) ->
                        chunks(
                                body.chunks,
                                from,
                                to,
                                (chunk, bytes) -> {
                                    if (countEvicting.applyAsLong(message, chunk)
                                            < body.references) {
                                        sink.accept(chunk, bytes);
                                    }
                                }));
        uploads.values().forEach(upload -> chunks(upload.chunks, from, to, sink));
    }

    /// Like [#forEachPayload], for the messages whose address is selected.
    void forEachChunkOf(LongPredicate isSelected, long from, long to, PayloadSink sink) {
        messages.forEach(
                (message, body) ->
                        chunks(
                                body.chunks,
                                from,
                                to,
                                (chunk, bytes) -> {
                                    if (isSelected.test(message)) {
                                        sink.accept(chunk, bytes);
                                    }
                                }));
    }

    private static void chunks(long[] chunkLocations, long from, long to, PayloadSink sink) {
        for (int i = 0; i < chunkLocations.length; i += 2) {
            if (chunkLocations[i] >= from && chunkLocations[i] < to) {
                sink.accept(chunkLocations[i], (int) chunkLocations[i + 1]);
            }
        }
    }

    /// See [StateMachine#livePayloadBytes()].
    long bytes() {
        long[] sum = new long[1];
        forEachPayload(
                0,
                Long.MAX_VALUE,
                (address, bytes) -> sum[0] += bytes + StateMachine.PAYLOAD_OVERHEAD_BYTES);
        return sum[0];
    }

    void clear() {
        messages.clear();
        uploads.clear();
        earliestMs = NEVER;
    }

    /// Writes both lists, each prefixed with its length. All numbers are longs.
    void write(SnapshotSink sink) {
        ByteBuffer out = ByteBuffer.allocate(snapshotBytes());
        out.putLong(messages.size());
        messages.forEach(
                (address, body) -> {
                    out.putLong(address).putLong(body.references).putLong(body.chunks.length);
                    for (long number : body.chunks) {
                        out.putLong(number);
                    }
                });
        out.putLong(uploads.size());
        uploads.forEach(
                (key, upload) -> {
                    out.putLong(key.process).putLong(key.upload).putLong(upload.timeMs);
                    out.putLong(upload.chunks.length);
                    for (long number : upload.chunks) {
                        out.putLong(number);
                    }
                });
        sink.write(out.flip());
    }

    private int snapshotBytes() {
        int longs = 2;
        for (ChunkedBody body : messages.values()) {
            longs += 3 + body.chunks.length;
        }
        for (Upload upload : uploads.values()) {
            longs += 4 + upload.chunks.length;
        }
        return longs * Long.BYTES;
    }

    void read(StoredInput in) {
        clear();
        for (long left = in.getLong(); left > 0; left--) {
            long address = in.getLong();
            int references = (int) in.getLong();
            messages.put(address, new ChunkedBody(references, readLongs(in)));
        }
        for (long left = in.getLong(); left > 0; left--) {
            Key key = new Key(in.getLong(), in.getLong());
            uploads.put(key, new Upload(in.getLong(), readLongs(in)));
        }
        recomputeEarliest();
    }

    private static long[] readLongs(StoredInput in) {
        long[] numbers = new long[StoredLength.readLongCount(in)];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = in.getLong();
        }
        return numbers;
    }
}
