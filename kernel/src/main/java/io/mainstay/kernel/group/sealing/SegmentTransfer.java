package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.payload.PayloadReleasedException;
import io.mainstay.kernel.group.segment.SegmentBatch;
import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.group.segment.TransferDamage;
import io.mainstay.kernel.group.transport.BulkLink;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Transfers live payloads into another replica's sealed segments, bypassing its journal.
///
/// ```
/// response  end address of the examined range (8) | payloads, in address order
/// payload   address (8) | storage class (8) | length (4) | bytes
/// ```
/// A negative length marks a corrupt payload of that size, whose bytes are not sent. It ends the response.
public final class SegmentTransfer {
    private static final int PAYLOAD_HEADER_BYTES = 20;

    private SegmentTransfer() {}

    /// Selects the live payloads in at most `span` bytes of a range. Apply thread only.
    public static Selection select(
            SealingSource source, long from, long to, long span, boolean mayBeReleased) {
        long start = Math.clamp(source.payloadsNeededFrom(), from, to);
        long end = Math.min(to, start + span);
        return new Selection(
                source.localPayloads(start, end),
                end,
                mayBeReleased,
                source.payloads(),
                new OperatorDecides(
                        source.payloads().segments().transferDamage(), source.owner().clock()));
    }

    /// Handles a payload that no reachable replica can read.
    public interface DamagePolicy {
        /// Returns if the payload is to be sent as corrupt.
        void onUnreadable(IOException cause) throws IOException;
    }

    private record OperatorDecides(TransferDamage damage, Clock clock) implements DamagePolicy {
        @Override
        public void onUnreadable(IOException cause) throws IOException {
            if (!damage.isAccepted()) {
                damage.onBlocked(cause, clock.nanoTime());
                throw cause;
            }
        }
    }

    /// The live payloads of a requested range.
    ///
    /// @param to the end of the range
    /// @param mayBeReleased whether the state is older than one that has released payloads
    public record Selection(
            List<LivePayload> live,
            long to,
            boolean mayBeReleased,
            PayloadStore payloads,
            DamagePolicy damage) {
        /// Reads the payloads into a response. Blocks.
        ///
        /// @param maxBytes the max size, unless the first payload is larger
        public ByteBuffer read(int maxBytes) throws IOException {
            List<LivePayload> sorted = LivePayload.sorted(live);
            int count = 0;
            int bytes = Long.BYTES;
            while (count < sorted.size()
                    && (count == 0
                            || bytes + PAYLOAD_HEADER_BYTES + sorted.get(count).bytes()
                                    <= maxBytes)) {
                bytes += PAYLOAD_HEADER_BYTES + sorted.get(count++).bytes();
            }
            ByteBuffer out = ByteBuffer.allocate(bytes);
            out.putLong(count < sorted.size() ? sorted.get(count).address() : to);
            for (LivePayload each : sorted.subList(0, count)) {
                try {
                    ByteBuffer payload = payloads.read(each.address(), each.bytes()).duplicate();
                    out.putLong(each.address())
                            .putLong(each.storageClass())
                            .putInt(each.bytes())
                            .put(payload);
                } catch (PayloadReleasedException e) {
                    if (!mayBeReleased) {
                        throw e;
                    }
                } catch (IOException e) {
                    damage.onUnreadable(e);
                    // Asking the other replicas was slow, so the response ends here.
                    int next = sorted.indexOf(each) + 1;
                    out.putLong(0, next < sorted.size() ? sorted.get(next).address() : to);
                    return out.putLong(each.address())
                            .putLong(each.storageClass())
                            .putInt(-each.bytes())
                            .flip();
                }
            }
            return out.flip();
        }
    }

    /// Writes responses into segments, and commits each full one, so that a transfer resumes there
    /// after a restart. Thread-safe.
    public static final class Receiver {
        private final SegmentStore store;
        private final SegmentPolicy policy;
        private final Runnable onWritten;
        private @Nullable SegmentBatch batch;
        private long batchStart;

        /// The end of the batch's range, or -1 without a batch.
        private volatile long batchEnd = -1;

        /// @param onWritten checks the free disk space, which an idle journal does not
        public Receiver(SegmentStore store, SegmentPolicy policy, Runnable onWritten) {
            this.store = store;
            this.policy = policy;
            this.onWritten = onWritten;
        }

        /// Returns the address to request next. Never blocks.
        public long nextAddress() {
            long end = batchEnd;
            return end < 0 ? store.sealedEnd() : end;
        }

        /// Whether it has payloads that are not committed. Never blocks.
        public boolean hasBatch() {
            return batchEnd >= 0;
        }

        /// Writes the response to a request from `from`, unless that is outdated. Blocks.
        ///
        /// @param length the address at which the transfer is complete
        public synchronized void onResponse(long from, ByteBuffer response, long length)
                throws IOException {
            if (from != nextAddress()) {
                return;
            }
            if (batch == null) {
                batch = store.newBatch();
                batchStart = from;
            }
            SegmentBatch current = batch;
            try {
                long end = response.getLong();
                while (response.hasRemaining()) {
                    long address = response.getLong();
                    long storageClass = response.getLong();
                    int bytes = response.getInt();
                    if (bytes < 0) {
                        if (bytes < -BulkLink.MAX_RESPONSE_BYTES || response.hasRemaining()) {
                            throw new IOException("invalid marker of a corrupt payload");
                        }
                        current.addCorrupt(storageClass, address, ByteBuffer.allocate(-bytes));
                    } else {
                        current.add(
                                storageClass, address, response.slice(response.position(), bytes));
                        response.position(response.position() + bytes);
                    }
                }
                batchEnd = end;
            } catch (IOException | RuntimeException | Error e) {
                abort();
                throw new IOException("cannot store the received payloads: " + e, e);
            }
            onWritten.run();
            if (batchEnd >= length || policy.isFull(current.bytes(), current.count())) {
                commit();
            }
        }

        /// Makes the received payloads durable. Blocks.
        public synchronized void commit() throws IOException {
            try {
                if (batch != null) {
                    batch.finish();
                    store.append(batch, batchStart, batchEnd);
                }
            } finally {
                abort();
            }
        }

        /// Discards what is not committed. Blocks.
        public synchronized void abort() {
            if (batch != null) {
                batch.close();
            }
            batch = null;
            batchEnd = -1;
        }
    }
}
