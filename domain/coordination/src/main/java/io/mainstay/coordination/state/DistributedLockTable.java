package io.mainstay.coordination.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.coordination.api.IdAllocator;
import io.mainstay.coordination.api.IdSpan;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockOutcome.Reason;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.api.LockView.Holder;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Stores the holders and waiters of each lock, and the counters. Waiters are served in strict FIFO
/// order, so that readers cannot starve a writer.
///
/// Deterministic and confined to the apply thread. A fencing token is the zxid of the command that
/// granted the lock.
final class DistributedLockTable {

    /// Max number of locks, and separately of non-zero counters.
    private static final int MAX_ENTRIES = 100_000;

    /// Counts both holders and waiters.
    private static final int MAX_HOLDERS_PER_LOCK = 10_000;

    private final TreeMap<String, LockView> locks = new TreeMap<>();
    private final TreeMap<String, Long> counters = new TreeMap<>();

    /// The names of the locks that each session holds or waits for.
    private final Map<Long, TreeSet<String>> bySession = new HashMap<>();

    private final TreeSet<String> changedLocks = new TreeSet<>();
    private final TreeSet<String> changedCounters = new TreeSet<>();
    private long heapBytes;

    @Nullable LockView lock(String name) {
        return locks.get(name);
    }

    long heapBytes() {
        return heapBytes;
    }

    long counter(String name) {
        return counters.getOrDefault(name, 0L);
    }

    /// @param mayWait whether the request is queued if the lock is busy
    /// @param token the fencing token for a grant
    /// @param quota the max number of locks
    LockOutcome acquire(LockRequest request, boolean mayWait, long token, long quota) {
        if (!request.isValid()) {
            return new LockOutcome.Rejected(Reason.BAD_REQUEST);
        }
        LockView lock = locks.get(request.name());
        if (lock == null) {
            if (locks.size() >= quota) {
                return new LockOutcome.Rejected(Reason.QUOTA_EXCEEDED);
            }
            if (locks.size() >= MAX_ENTRIES) {
                return new LockOutcome.Rejected(Reason.TOO_MANY);
            }
            lock =
                    new LockView(
                            request.name(), request.totalPermits(), List.of(), List.of(), token);
        }
        Holder current = lock.findHolder(request.session(), request.holder());
        if (current != null) {
            return new LockOutcome.Granted(current.token());
        }
        int position = queuePosition(lock, request.session(), request.holder());
        if (position >= 0) {
            return new LockOutcome.Busy(position);
        }
        if (lock.totalPermits() != request.totalPermits()
                || isBarrier(lock, request) != isBarrier(request)) {
            return new LockOutcome.Rejected(Reason.OTHER_SIZE);
        }
        if (lock.held().size() + lock.waiting().size() >= MAX_HOLDERS_PER_LOCK) {
            return new LockOutcome.Rejected(Reason.TOO_MANY);
        }
        List<Holder> queue = new ArrayList<>(lock.waiting());
        queue.add(toWaiter(request));
        LockView next = grant(lock, queue, token);
        boolean granted = next.findHolder(request.session(), request.holder()) != null;
        if (granted || mayWait) {
            heapBytes += LockSizes.of(lock, queue.getLast());
            put(next);
            indexSession(request.session(), request.name());
        }
        return granted
                ? new LockOutcome.Granted(token)
                : new LockOutcome.Busy(lock.waiting().size());
    }

    private static boolean isBarrier(LockRequest request) {
        return request.permits() == LockRequest.BARRIER;
    }

    /// Returns whether the lock is in use as a barrier. For an unused lock, the request decides.
    private static boolean isBarrier(LockView lock, LockRequest request) {
        return Stream.concat(lock.held().stream(), lock.waiting().stream())
                .findFirst()
                .map(entry -> entry.permits() == LockRequest.BARRIER)
                .orElse(isBarrier(request));
    }

    private static Holder toWaiter(LockRequest request) {
        return new Holder(
                request.session(), request.holder(), request.permits(), 0, request.data());
    }

    private static int queuePosition(LockView lock, long session, String holder) {
        for (int i = 0; i < lock.waiting().size(); i++) {
            Holder entry = lock.waiting().get(i);
            if (entry.session() == session && entry.holder().equals(holder)) {
                return i;
            }
        }
        return -1;
    }

    private static long freePermits(LockView lock) {
        long free = lock.totalPermits();
        for (Holder entry : lock.held()) {
            free -= entry.permits();
        }
        return free;
    }

    /// Grants the lock to waiters from the head of the queue while permits are free. Barrier
    /// parties are granted when all have arrived and the previous parties have released.
    private static LockView grant(LockView lock, List<Holder> waiting, long token) {
        List<Holder> held = new ArrayList<>(lock.held());
        long free = freePermits(lock);
        int max = waiting.size();
        if (!waiting.isEmpty() && waiting.getFirst().permits() == LockRequest.BARRIER) {
            max = held.isEmpty() && waiting.size() >= lock.totalPermits() ? lock.totalPermits() : 0;
        }
        int next = 0;
        while (next < max && waiting.get(next).permits() <= free) {
            Holder entry = waiting.get(next++);
            free -= entry.permits();
            held.add(
                    new Holder(
                            entry.session(), entry.holder(), entry.permits(), token, entry.data()));
        }
        return new LockView(
                lock.name(),
                lock.totalPermits(),
                List.copyOf(held),
                List.copyOf(waiting.subList(next, waiting.size())),
                token);
    }

    LockOutcome release(long session, String name, String holder, long token) {
        LockView lock = locks.get(name);
        if (lock == null
                || lock.findHolder(session, holder) == null
                        && queuePosition(lock, session, holder) < 0) {
            return new LockOutcome.NotHeld();
        }
        removeHolders(
                lock, entry -> entry.session() == session && entry.holder().equals(holder), token);
        unindexSession(session, name);
        return new LockOutcome.Released();
    }

    /// Like [#release] for a waiter. A holder keeps the lock and receives `Granted`.
    LockOutcome cancelWait(long session, String name, String holder, long token) {
        LockView lock = locks.get(name);
        Holder current = lock == null ? null : lock.findHolder(session, holder);
        return current == null
                ? release(session, name, holder, token)
                : new LockOutcome.Granted(current.token());
    }

    private interface HolderPredicate {
        boolean matches(Holder entry);
    }

    private void removeHolders(LockView lock, HolderPredicate removed, long token) {
        heapBytes -=
                Stream.concat(lock.held().stream(), lock.waiting().stream())
                        .filter(removed::matches)
                        .mapToLong(entry -> LockSizes.of(lock, entry))
                        .sum();
        List<Holder> held = lock.held().stream().filter(entry -> !removed.matches(entry)).toList();
        List<Holder> waiting =
                lock.waiting().stream().filter(entry -> !removed.matches(entry)).toList();
        put(
                grant(
                        new LockView(lock.name(), lock.totalPermits(), held, waiting, token),
                        waiting,
                        token));
    }

    /// Releases all locks of an ended session and grants them to the next waiters.
    ///
    /// @return whether the session held or waited for any lock
    boolean releaseSession(long session, long token) {
        TreeSet<String> names = bySession.remove(session);
        if (names == null) {
            return false;
        }
        for (String name : names) {
            LockView lock = locks.get(name);
            if (lock != null) {
                removeHolders(lock, entry -> entry.session() == session, token);
            }
        }
        return true;
    }

    /// Returns whether the session holds or waits for any lock.
    boolean hasSession(long session) {
        return bySession.containsKey(session);
    }

    /// Returns whether this counter would be a new one beyond the quota. The counters of
    /// [IdAllocator] do not count.
    boolean exceedsQuota(String counter, long quota) {
        if (counters.size() < quota || counters.containsKey(counter)) {
            return false;
        }
        String prefix = IdAllocator.COUNTER_PREFIX;
        int internal = counters.subMap(prefix, prefix + Character.MAX_VALUE).size();
        return counters.size() - Math.min(internal, IdSpan.WORKERS + 1) >= quota;
    }

    private void put(LockView lock) {
        if (lock.held().isEmpty() && lock.waiting().isEmpty()) {
            heapBytes -= locks.remove(lock.name()) == null ? 0 : LockSizes.ofLock(lock.name());
        } else if (locks.put(lock.name(), lock) == null) {
            heapBytes += LockSizes.ofLock(lock.name());
        }
        changedLocks.add(lock.name());
    }

    private void indexSession(long session, String name) {
        bySession.computeIfAbsent(session, none -> new TreeSet<>()).add(name);
    }

    /// Removes the lock from the session's index, unless the session still uses it under another
    /// holder name.
    private void unindexSession(long session, String name) {
        LockView lock = locks.get(name);
        boolean stillUsed =
                lock != null
                        && Stream.concat(lock.held().stream(), lock.waiting().stream())
                                .anyMatch(entry -> entry.session() == session);
        TreeSet<String> names = bySession.get(session);
        if (!stillUsed && names != null && names.remove(name) && names.isEmpty()) {
            bySession.remove(session);
        }
    }

    /// Returns the new value, or `null` if the name is invalid or there are too many counters.
    ///
    /// @param min if the result would be lower, the counter is left unchanged and its current value
    ///     is returned
    @Nullable Long addToCounter(String name, long delta, long min) {
        long newValue = counter(name) + delta;
        if (newValue < min) {
            return counter(name);
        }
        if (!LockRequest.isValidName(name)
                || !counters.containsKey(name) && counters.size() >= MAX_ENTRIES) {
            return null;
        }
        if (newValue == 0) {
            heapBytes -= counters.remove(name) == null ? 0 : LockSizes.ofCounter(name);
        } else if (counters.put(name, newValue) == null) {
            heapBytes += LockSizes.ofCounter(name);
        }
        changedCounters.add(name);
        return newValue;
    }

    /// Returns the sorted names of the locks that changed since the last call.
    List<String> takeChangedLocks() {
        List<String> names = List.copyOf(changedLocks);
        changedLocks.clear();
        return names;
    }

    /// Returns the sorted names of the counters that changed since the last call.
    List<String> takeChangedCounters() {
        List<String> names = List.copyOf(changedCounters);
        changedCounters.clear();
        return names;
    }

    void write(FieldWriter out) {
        out.number(locks.size());
        for (LockView lock : locks.values()) {
            out.text(lock.name()).number(lock.totalPermits()).number(lock.lastChangeToken());
            write(out, lock.held());
            write(out, lock.waiting());
        }
        out.number(counters.size());
        counters.forEach((name, value) -> out.text(name).number(value));
    }

    private static void write(FieldWriter out, List<Holder> holders) {
        out.number(holders.size());
        for (Holder entry : holders) {
            out.number(entry.session())
                    .text(entry.holder())
                    .number(entry.permits())
                    .number(entry.token())
                    .text(entry.data());
        }
    }

    void read(FieldReader in) {
        for (int left = in.count(5); left > 0; left--) {
            String name = in.text();
            int totalPermits = (int) in.number();
            long lastChangeToken = in.number();
            List<Holder> held = readHoldings(in);
            List<Holder> waiting = readHoldings(in);
            LockView lock = new LockView(name, totalPermits, held, waiting, lastChangeToken);
            put(lock);
            heapBytes +=
                    Stream.concat(held.stream(), waiting.stream())
                            .mapToLong(entry -> LockSizes.of(lock, entry))
                            .sum();
            held.forEach(entry -> indexSession(entry.session(), name));
            waiting.forEach(entry -> indexSession(entry.session(), name));
        }
        for (int left = in.count(2); left > 0; left--) {
            addToCounter(in.text(), in.number(), Long.MIN_VALUE);
        }
    }

    private static List<Holder> readHoldings(FieldReader in) {
        List<Holder> holders = new ArrayList<>();
        for (int left = in.count(5); left > 0; left--) {
            long session = in.number();
            String holder = in.text();
            int permits = (int) in.number();
            long token = in.number();
            holders.add(new Holder(session, holder, permits, token, in.text()));
        }
        return List.copyOf(holders);
    }

    /// Clears the table before a snapshot is loaded, and marks all previous entries as changed.
    void clear() {
        changedLocks.addAll(locks.keySet());
        changedCounters.addAll(counters.keySet());
        locks.clear();
        counters.clear();
        bySession.clear();
        heapBytes = 0;
    }

    /// Returns a digest that is equal on every replica.
    long digest() {
        long digest = 0;
        for (LockView lock : locks.values()) {
            digest = digest * 31 + lock.hashCode();
        }
        for (Map.Entry<String, Long> counter : counters.entrySet()) {
            digest = digest * 31 + counter.hashCode();
        }
        return digest;
    }
}
