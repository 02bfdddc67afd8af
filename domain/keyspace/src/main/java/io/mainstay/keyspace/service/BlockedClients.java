package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.BlockingWait;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.state.AppliedEffects;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.PopTicket;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;

/// This node's clients that wait in a blocking command. Thread-safe.
///
/// A *woken* waiter's session runs its command again. A pop or `XREADGROUP` has a [PopTicket], and
/// is woken when that stops waiting. `XREAD` is served from the stream as the waking request left it.
final class BlockedClients {
    private static final long MAX_TIMEOUT_MS = TimeUnit.DAYS.toMillis(36_500);

    private record Key(DatabaseId database, Bytes name) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int order = database.compareTo(other.database);
            return order != 0 ? order : name.compareTo(other.name);
        }
    }

    static final class Waiter {
        final BlockingWait condition;
        private final PopTicket.@Nullable Id ticket;
        private final DatabaseId database;
        private final List<Key> keys;
        private final Reply timeoutReply;
        private final Runnable onChange;
        private final long epoch;
        private final long waitedMs;
        private final boolean isRemote;
        private long deadline;
        private long number;

        volatile boolean isWoken;

        /// For `XREAD`: the keyspace's version when it blocked, and then the stream that serves it.
        private long readVersion = Long.MAX_VALUE;

        volatile @Nullable KeyEntry stream;

        /// The reply that ends the wait, unless a retry in flight succeeds.
        volatile @Nullable Reply finalReply;

        /// @param onChange runs on any thread when the waiter is woken or ended; must not block
        Waiter(
                DatabaseId database,
                long epoch,
                SessionOperation operation,
                BlockingWait condition,
                PopTicket.@Nullable Id ticket,
                Reply timeoutReply,
                Runnable onChange) {
            this.database = database;
            this.epoch = epoch;
            this.waitedMs = operation.waitedMs;
            this.isRemote = operation.isRemote;
            this.condition = condition;
            this.ticket = ticket;
            this.keys =
                    ticket != null
                            ? List.of()
                            : condition.keys().stream()
                                    .map(name -> new Key(database, name))
                                    .toList();
            this.timeoutReply = timeoutReply;
            this.onChange = onChange;
        }

        /// Returns the reply of a pop, whose last attempt has this outcome.
        Reply replyFor(CommandOutcome outcome) {
            boolean isClusterError =
                    outcome.reply() instanceof Reply.Failure && outcome.database() < 0;
            return finalReply instanceof Reply ending
                            && (ending instanceof Reply.Failure || isClusterError)
                    ? ending
                    : outcome.reply();
        }

        /// @param error null for a timeout
        void end(@Nullable Reply error) {
            finalReply = error == null ? timeoutReply : error;
            onChange.run();
        }
    }

    private final Clock clock;
    private final long startNanos;
    private final Map<Key, Set<Waiter>> byKey = new TreeMap<>();
    private final Map<PopTicket.Id, Waiter> byTicket = new TreeMap<>();

    /// Not under the lock: the timer thread serves other domains too, and must not wait for a trial.
    private final ConcurrentSkipListSet<Waiter> byDeadline =
            new ConcurrentSkipListSet<>(
                    Comparator.<Waiter>comparingLong(waiter -> waiter.deadline)
                            .thenComparingLong(waiter -> waiter.number));

    private long lastNumber;

    BlockedClients(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /// Counts those that are connected to this node.
    int size() {
        return (int) byDeadline.stream().filter(waiter -> !waiter.isRemote).count();
    }

    synchronized void add(KeyspaceReplica replica, Waiter waiter) {
        long timeoutMs = waiter.condition.timeoutMs();
        waiter.number = ++lastNumber;
        waiter.deadline =
                timeoutMs == 0 || timeoutMs > MAX_TIMEOUT_MS
                        ? Long.MAX_VALUE
                        : clock.nanoTime()
                                - startNanos
                                + TimeUnit.MILLISECONDS.toNanos(timeoutMs - waiter.waitedMs);
        byDeadline.add(waiter);
        endIfMoved(replica, waiter);
        if (waiter.ticket != null) {
            byTicket.put(waiter.ticket, waiter);
            checkTicket(replica, waiter.ticket);
        }
        if (waiter.keys.isEmpty()) {
            return;
        }
        waiter.keys.forEach(
                key -> byKey.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(waiter));
        replica.machine.reportStreams();
        waiter.readVersion = replica.view().keyspace().version();
        // A stream may have grown since the command ran.
        wakeReaders(replica, List.of(waiter));
    }

    private static void endIfMoved(KeyspaceReplica replica, Waiter waiter) {
        if (waiter.ticket == null
                && waiter.finalReply == null
                && waiter.stream == null
                && replica.view().epochOf(waiter.database.namespace()) != waiter.epoch) {
            waiter.end(CommandOutcome.MOVED.reply());
        }
    }

    private void checkTicket(KeyspaceReplica replica, PopTicket.Id id) {
        if (byTicket.get(id) instanceof Waiter waiter && !waiter.isWoken) {
            PopTicket ticket = replica.view().clients().tickets().find(id);
            if (ticket == null || !ticket.isWaiting()) {
                waiter.isWoken = true;
                waiter.onChange.run();
            }
        }
    }

    /// Lets a waiter whose retry found nothing wait again, in its old position.
    synchronized void suspend(KeyspaceReplica replica, Waiter waiter) {
        waiter.isWoken = false;
        if (waiter.ticket != null) {
            checkTicket(replica, waiter.ticket);
        } else {
            wakeReaders(replica, List.of(waiter));
        }
    }

    synchronized void remove(Waiter waiter) {
        byDeadline.remove(waiter);
        if (waiter.ticket != null) {
            byTicket.remove(waiter.ticket);
        }
        for (Key key : waiter.keys) {
            Set<Waiter> waiters = byKey.get(key);
            if (waiters != null && waiters.remove(waiter) && waiters.isEmpty()) {
                byKey.remove(key);
            }
        }
    }

    private Set<Waiter> waitersOf(Key key) {
        return byKey.getOrDefault(key, Set.of());
    }

    synchronized void onApplied(KeyspaceReplica replica, AppliedEffects effects) {
        (effects.hasSkippedEntries() ? byTicket.keySet() : effects.wokenTickets())
                .forEach(id -> checkTicket(replica, id));
        if (byKey.isEmpty()) {
            return;
        }
        serveReaders(replica, effects.streams());
        if (effects.hasSkippedEntries() || !effects.fencedNamespaces().isEmpty()) {
            byDeadline.forEach(waiter -> endIfMoved(replica, waiter));
        }
        boolean mayAffectAll =
                effects.hasSkippedEntries() || !effects.overflowedNamespaces().isEmpty();
        Set<Key> ready = new TreeSet<>();
        for (KeyspaceEvent event : effects.events()) {
            if (event
                    instanceof KeyspaceEvent.KeyReady(String namespace, int database, Bytes name)) {
                ready.add(new Key(new DatabaseId(namespace, database), name));
            }
            mayAffectAll |= event instanceof KeyspaceEvent.DatabaseReplaced;
        }
        Set<Waiter> readers = new LinkedHashSet<>();
        (mayAffectAll ? byKey.keySet() : ready).forEach(key -> readers.addAll(waitersOf(key)));
        wakeReaders(replica, readers);
    }

    private void serveReaders(KeyspaceReplica replica, List<AppliedEffects.StreamState> streams) {
        long steps = 0;
        for (AppliedEffects.StreamState state : streams) {
            for (Waiter waiter :
                    waitersOf(new Key(state.database(), new Bytes(state.entry().key())))) {
                if (++steps > Budget.MAX_STEPS) {
                    return;
                }
                if (waiter.stream == null && state.entry().version() > waiter.readVersion) {
                    Execution trial = replica.previewOf(state.entry(), state.database(), false);
                    if (trial.isReady(waiter.condition)) {
                        waiter.stream = state.entry();
                        waiter.onChange.run();
                    }
                    steps += trial.budget().used();
                }
            }
        }
    }

    /// Wakes the readers that no reported stream has served, if the view has a reply for them.
    private static void wakeReaders(KeyspaceReplica replica, Collection<Waiter> readers) {
        KeyspaceState view = replica.view();
        long steps = 0;
        for (Waiter waiter : readers) {
            if (waiter.stream != null || waiter.isWoken) {
                continue;
            }
            Execution trial =
                    replica.preview(view.keyspace(), waiter.database, false, view.timeMs());
            // Beyond one budget for all trials, a needless retry is cheaper.
            if (steps < Budget.MAX_STEPS) {
                if (!trial.isReady(waiter.condition)) {
                    continue;
                }
                trial.execute(waiter.condition.retry());
                steps += trial.budget().used();
            }
            if (trial.blockingWait() == null) {
                waiter.isWoken = true;
                waiter.onChange.run();
            }
        }
    }

    void expire() {
        endUntil(clock.nanoTime() - startNanos, null);
    }

    void failAll(Reply error) {
        endUntil(Long.MAX_VALUE, error);
    }

    private void endUntil(long deadline, @Nullable Reply error) {
        for (Waiter waiter : byDeadline) {
            if (waiter.deadline > deadline) {
                return;
            }
            if (byDeadline.remove(waiter)) {
                waiter.end(error);
            }
        }
    }
}
