package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.Feature;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.command.PartitionCommand.ReserveOffsets;
import io.mainstay.topics.command.PartitionCommandCodec;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Decides which appends of one leader term may be acknowledged before the sync. Thread-safe.
///
/// Clients remember the offsets of records that a power failure loses, so those must not be used
/// again. A partition first logs and syncs a [ReserveOffsets]. Up to [#COUNT] offsets may then follow
/// unsynced, until the next reservation has synced them. A new term skips that many offsets in each
/// partition with a reservation, which is therefore released when it is no longer needed.
final class OffsetReservations {

    /// A larger count makes fewer appends wait for a sync, and leaves a larger gap after a crash.
    static final int COUNT = 10_000;

    /// A reservation is released after one to two such intervals without an append.
    static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

    private static final int LEVEL = Feature.ASYNC_FLUSH.level();

    private final int term;
    private final CommandBatcher<Result<AppendedBatch>> commands;

    /// By partition id. Guarded by `this`, like the fields of its values.
    private final Map<Long, Reservation> reservations = new TreeMap<>();

    private static final class Reservation {

        /// The offsets that may still be appended unsynced.
        int available;

        /// The offsets of the unsynced appends without an outcome. They may follow a renewal in the log.
        int inFlight;

        /// Whether a renewal or a release has no outcome yet.
        boolean isChanging;

        boolean isIdle;
    }

    OffsetReservations(int term, CommandBatcher<Result<AppendedBatch>> commands) {
        this.term = term;
        this.commands = commands;
    }

    int term() {
        return term;
    }

    /// Takes the offsets for an append, or else requests a reservation for later ones.
    ///
    /// @return the callback for the append in place of `done`; `null` if it must be synced
    @Nullable Consumer<Result<AppendedBatch>> tryAcquire(
            long partition, int offsets, Consumer<Result<AppendedBatch>> done) {
        Reservation reservation;
        synchronized (this) {
            reservation = reservations.computeIfAbsent(partition, _ -> new Reservation());
            reservation.isIdle = false;
            if (reservation.isChanging) {
                return null;
            }
            if (offsets <= reservation.available) {
                reservation.available -= offsets;
                reservation.inFlight += offsets;
                return outcome -> {
                    onAppended(reservation, offsets);
                    done.accept(outcome);
                };
            }
            reservation.isChanging = true;
        }
        commands.submit(
                LEVEL,
                PartitionCommandCodec.reserveOffsets(partition, COUNT),
                false,
                outcome -> onRenewed(reservation, outcome.isApplied()));
        return null;
    }

    private synchronized void onAppended(Reservation reservation, int offsets) {
        reservation.inFlight -= offsets;
    }

    /// Outcomes arrive in log order, so every append that has one is synced by now.
    private synchronized void onRenewed(Reservation reservation, boolean isApplied) {
        reservation.isChanging = false;
        reservation.available = isApplied ? COUNT - reservation.inFlight : 0;
    }

    /// Releases the reservations without an append since the last call.
    void releaseIdle() {
        var _ = releaseIf(reservation -> reservation.isIdle);
        synchronized (this) {
            reservations.values().forEach(reservation -> reservation.isIdle = true);
        }
    }

    /// Releases the reservations without a command in flight, so that a planned end of the term skips
    /// no offsets. Completes when that has succeeded or failed.
    CompletableFuture<?> releaseAll() {
        return releaseIf(_ -> true);
    }

    private CompletableFuture<?> releaseIf(Predicate<Reservation> isDue) {
        List<Long> due = new ArrayList<>();
        synchronized (this) {
            reservations.forEach(
                    (partition, reservation) -> {
                        if (!reservation.isChanging
                                && reservation.inFlight == 0
                                && isDue.test(reservation)) {
                            reservation.isChanging = true;
                            due.add(partition);
                        }
                    });
        }
        return CompletableFuture.allOf(
                due.stream().map(this::release).toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> release(long partition) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        commands.proposeFreeing(
                LEVEL,
                PartitionCommandCodec.reserveOffsets(partition, 0),
                _ -> {
                    synchronized (this) {
                        reservations.remove(partition);
                    }
                    ended.complete(true);
                });
        return ended;
    }
}
