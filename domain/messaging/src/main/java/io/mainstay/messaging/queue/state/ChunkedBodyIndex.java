package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeMap;

/// Where the pieces of bodies lie that are larger than a command: of messages that queues hold, and of those that are still coming.
final class ChunkedBodyIndex {

    /// A message whose end did not come for so long is not coming any more.
    private static final long UPLOAD_TIMEOUT_MS = 600_000;

    private static final long NEVER = Long.MAX_VALUE;

    /// By address of the message: address and bytes of each piece in turn.
    private final TreeMap<Long, ChunkedBody> messages = new TreeMap<>();

    private final TreeMap<Key, Upload> uploads = new TreeMap<>();

    /// The time of no upload is lower. Derived: it spares a look at all of them for each command.
    private long earliestMs = NEVER;

    private record Key(long process, long upload) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int processes = Long.compare(process, other.process);
            return processes != 0 ? processes : Long.compare(upload, other.upload);
        }
    }

    private record Upload(long timeMs, long[] chunks) {}

    /// @param references entries of queues that point at it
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

    /// Drops the pieces of messages that do not come to their end any more. Cheap as long as there are none.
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

    /// From when on a command drops something, if nothing else happens: not later than that; [Long#MAX_VALUE] if there is nothing to drop.
    long expiresMs() {
        return uploads.isEmpty() ? NEVER : earliestMs + UPLOAD_TIMEOUT_MS + 1;
    }

    /// Whether all pieces of a message are here.
    boolean isComplete(long process, long upload, int chunks) {
        Upload found = uploads.get(new Key(process, upload));
        return found != null && found.chunks.length == 2 * chunks;
    }

    /// The pieces of a message that is complete now; `null` if some are missing.
    long @Nullable [] complete(long process, long upload, int chunks) {
        Upload found = uploads.remove(new Key(process, upload));
        return found == null || found.chunks.length != 2 * chunks ? null : found.chunks;
    }

    void put(long address, int references, long[] chunkLocations) {
        messages.put(address, new ChunkedBody(references, chunkLocations));
    }

    /// A queue is done with the message.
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

    /// The lowest address of a piece.
    long lowestAddress() {
        long lowest = Long.MAX_VALUE;
        for (ChunkedBody body : messages.values()) {
            lowest = Math.min(lowest, body.chunks[0]);
        }
        for (Upload upload : uploads.values()) {
            lowest = Math.min(lowest, upload.chunks[0]);
        }
        return lowest;
    }

    /// Names the pieces that begin at or above `from` and below `to`.
    void forEachPayload(long from, long to, PayloadSink sink) {
        messages.values().forEach(body -> chunks(body.chunks, from, to, sink));
        uploads.values().forEach(upload -> chunks(upload.chunks, from, to, sink));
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

    /// Both lists with their lengths in front, all numbers longs.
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

    void read(ByteBuffer in) {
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

    private static long[] readLongs(ByteBuffer in) {
        long[] numbers = new long[(int) in.getLong()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = in.getLong();
        }
        return numbers;
    }
}
