package io.mainstay.head.kafka;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Bounds the total bytes of requests held by all connections. Reservations are granted in FIFO
/// order. Thread-safe.
final class RequestMemory {

    /// Memory for one request, either granted or pending.
    static final class Reservation {
        private final int bytes;
        private final Runnable onGranted;
        private boolean granted;

        /// @param onGranted runs once, on any thread
        Reservation(int bytes, Runnable onGranted) {
            this.bytes = bytes;
            this.onGranted = onGranted;
        }
    }

    private final long maxBytes;

    /// Guarded by `this`, as is `reservedBytes`.
    private final ArrayDeque<Reservation> waiting = new ArrayDeque<>();

    private long reservedBytes;

    /// @param maxBytes the limit; a single larger request is admitted alone
    RequestMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// @return true if the memory is granted at once, in which case the callback does not run
    synchronized boolean reserve(Reservation reservation) {
        if (waiting.isEmpty() && tryGrant(reservation)) {
            return true;
        }
        waiting.add(reservation);
        return false;
    }

    /// Releases a granted reservation, or cancels a pending one.
    void release(Reservation reservation) {
        List<Reservation> granted = new ArrayList<>();
        synchronized (this) {
            if (reservation.granted) {
                reservation.granted = false;
                reservedBytes -= reservation.bytes;
            } else {
                waiting.remove(reservation);
            }
            while (!waiting.isEmpty() && tryGrant(waiting.getFirst())) {
                granted.add(waiting.removeFirst());
            }
        }
        granted.forEach(next -> next.onGranted.run());
    }

    private boolean tryGrant(Reservation reservation) {
        if (reservedBytes > 0 && reservedBytes + reservation.bytes > maxBytes) {
            return false;
        }
        reservedBytes += reservation.bytes;
        reservation.granted = true;
        return true;
    }
}
