package io.mainstay.head.kafka;

import io.mainstay.common.memory.ReservationQueue;
import io.mainstay.common.memory.ReservationQueue.Reservation;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/// Delays a connection's next produce request while the produce requests of all connections use too
/// much memory. Otherwise the internal queues behind it would reject the request, and a producer
/// with `acks=0` would never find out. Large requests have their own limit in
/// [KafkaRequestDecoder].
///
/// Confined to the connection's event loop.
final class ProduceAdmission {

    private final ReservationQueue memory;
    private @Nullable Reservation reservation;
    private boolean granted;

    ProduceAdmission(ReservationQueue memory) {
        this.memory = memory;
    }

    /// Whether memory for the next request was requested and has not been [taken][#take].
    boolean isPending() {
        return reservation != null;
    }

    boolean isGranted() {
        return granted;
    }

    /// Requests memory for the next request.
    ///
    /// @param resume runs on `eventLoop` once the memory is granted, unless this method returns
    ///     true
    boolean request(int bytes, Executor eventLoop, Runnable resume) {
        Runnable onGranted =
                () -> {
                    granted = reservation != null;
                    resume.run();
                };
        reservation = new Reservation(bytes, () -> eventLoop.execute(onGranted));
        granted = memory.reserve(reservation);
        return granted;
    }

    /// Hands the reservation, if there is one, to the request that is starting.
    @Nullable Reservation take() {
        Reservation taken = reservation;
        reservation = null;
        granted = false;
        return taken;
    }

    /// Releases a reservation. Thread-safe and idempotent.
    void release(@Nullable Reservation taken) {
        if (taken != null) {
            memory.release(taken);
        }
    }
}
