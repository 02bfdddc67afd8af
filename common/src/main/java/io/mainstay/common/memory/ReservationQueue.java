package io.mainstay.common.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Grants the memory of a [MemoryPool] in FIFO order. A request above the limit is granted alone.
/// The pool must have no other user. Thread-safe.
public final class ReservationQueue {

    /// Memory for one request, either granted or pending.
    public static final class Reservation {
        private final int bytes;
        private final Runnable onGranted;
        private boolean granted;

        /// @param onGranted runs once, on any thread
        public Reservation(int bytes, Runnable onGranted) {
            this.bytes = bytes;
            this.onGranted = onGranted;
        }
    }

    private final MemoryPool pool;

    /// Guarded by `this`.
    private final ArrayDeque<Reservation> waiting = new ArrayDeque<>();

    public ReservationQueue(MemoryPool pool) {
        this.pool = pool;
    }

    /// @return true if the memory is granted at once, in which case the callback does not run
    public synchronized boolean reserve(Reservation reservation) {
        if (waiting.isEmpty() && tryGrant(reservation)) {
            return true;
        }
        waiting.add(reservation);
        return false;
    }

    public synchronized boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /// Releases a granted reservation, or cancels a pending one.
    public void release(Reservation reservation) {
        List<Reservation> granted = new ArrayList<>();
        synchronized (this) {
            if (reservation.granted) {
                reservation.granted = false;
                pool.release(reservation.bytes);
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
        reservation.granted = pool.tryAdd(reservation.bytes, 0);
        return reservation.granted;
    }
}
