package io.mainstay.head.kafka;

import io.mainstay.head.kafka.RequestMemory.Reservation;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/// Holds a connection's next produce request back while those of all connections take too much
/// memory. The queues behind it would reject the request, which a producer with `acks=0` never
/// learns. Large requests have their own limit in [KafkaRequestDecoder].
///
/// Confined to the connection's event loop.
final class ProduceAdmission {

    private final RequestMemory memory;
    private @Nullable Reservation reservation;
    private boolean granted;

    ProduceAdmission(RequestMemory memory) {
        this.memory = memory;
    }

    /// Whether memory for the next request was asked for and has not been [taken][#take].
    boolean isPending() {
        return reservation != null;
    }

    boolean isGranted() {
        return granted;
    }

    /// Asks for the memory of the next request.
    ///
    /// @param resume runs on `eventLoop` once it is granted, unless this returns true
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

    /// Hands the reservation, if there is one, to the request that begins.
    @Nullable Reservation take() {
        Reservation taken = reservation;
        reservation = null;
        granted = false;
        return taken;
    }

    /// Any thread. May be called twice for the same reservation.
    void release(@Nullable Reservation taken) {
        if (taken != null) {
            memory.release(taken);
        }
    }
}
