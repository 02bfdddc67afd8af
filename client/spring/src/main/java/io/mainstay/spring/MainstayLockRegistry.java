package io.mainstay.spring;

import io.mainstay.client.lock.HeldLock;
import io.mainstay.client.lock.LockClient;

import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.LockRegistry;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A Spring Integration lock registry backed by the nodes. Locks are reentrant, like Spring's own.
/// Threads of this process first contend for a local lock, so only one at a time requests the lock
/// from a node.
public class MainstayLockRegistry implements LockRegistry {

    private static final Duration FOREVER = Duration.ofDays(10_000);

    private final LockClient client;

    /// The locks that a thread currently holds or waits for.
    private final ConcurrentHashMap<String, LocalLockState> inUse = new ConcurrentHashMap<>();

    public MainstayLockRegistry(LockClient client) {
        this.client = client;
    }

    /// @param lockKey its string form is the name of the lock
    @Override
    public FencedLock obtain(Object lockKey) {
        return new ReentrantFencedLock(String.valueOf(lockKey));
    }

    /// The state of one lock, shared by the threads of this process.
    private static final class LocalLockState {
        private final ReentrantLock localLock = new ReentrantLock();

        /// The number of holds and waiting threads. Modified only inside
        /// [ConcurrentHashMap#compute].
        private int users;

        /// Guarded by `localLock`.
        private @Nullable HeldLock held;
    }

    private final class ReentrantFencedLock implements FencedLock {
        private final String name;

        ReentrantFencedLock(String name) {
            this.name = name;
        }

        private LocalLockState retainState() {
            return inUse.compute(
                    name,
                    (key, before) -> {
                        LocalLockState state = before == null ? new LocalLockState() : before;
                        state.users++;
                        return state;
                    });
        }

        private void releaseState() {
            inUse.computeIfPresent(name, (key, state) -> --state.users == 0 ? null : state);
        }

        private @Nullable LocalLockState stateIfOwner() {
            LocalLockState state = inUse.get(name);
            return state != null && state.localLock.isHeldByCurrentThread() ? state : null;
        }

        private boolean acquire(Duration wait) throws InterruptedException {
            LocalLockState state = retainState();
            boolean acquired = false;
            long startNanos = System.nanoTime();
            try {
                if (!state.localLock.tryLock(wait.toNanos(), TimeUnit.NANOSECONDS)) {
                    return false;
                }
                try {
                    HeldLock current = state.held;
                    if (current == null) {
                        Duration remaining = wait.minusNanos(System.nanoTime() - startNanos);
                        Optional<HeldLock> taken =
                                client.tryLock(
                                        name, remaining.isNegative() ? Duration.ZERO : remaining);
                        state.held = taken.orElse(null);
                        acquired = taken.isPresent();
                    } else {
                        acquired = current.isHeld();
                    }
                } finally {
                    if (!acquired) {
                        state.localLock.unlock();
                    }
                }
                if (!acquired && state.localLock.isHeldByCurrentThread()) {
                    clearLostLock(state);
                }
                return acquired;
            } finally {
                if (!acquired) {
                    releaseState();
                }
            }
        }

        /// Drops all of this thread's holds after the lock was lost.
        private void clearLostLock(LocalLockState state) {
            state.held = null;
            while (state.localLock.isHeldByCurrentThread()) {
                state.localLock.unlock();
                releaseState();
            }
        }

        @Override
        public void lock() {
            boolean interrupted = false;
            while (true) {
                try {
                    if (acquire(FOREVER)) {
                        break;
                    }
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            while (!acquire(FOREVER)) {
                Thread.onSpinWait();
            }
        }

        @Override
        public boolean tryLock() {
            try {
                return acquire(Duration.ZERO);
            } catch (InterruptedException interruption) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return acquire(Duration.ofNanos(unit.toNanos(Math.max(0, time))));
        }

        /// @throws ConcurrentModificationException if the lock was lost, so another process may
        ///     have held it
        @Override
        public void unlock() {
            LocalLockState state = stateIfOwner();
            HeldLock held = state == null ? null : state.held;
            if (state == null || held == null) {
                throw new IllegalMonitorStateException(
                        "The current thread does not hold lock " + name);
            }
            if (!held.isHeld()) {
                clearLostLock(state);
                throw new ConcurrentModificationException(
                        "Lock " + name + " was lost; another process may have held it");
            }
            try {
                if (state.localLock.getHoldCount() == 1) {
                    state.held = null;
                    held.close();
                }
            } finally {
                state.localLock.unlock();
                releaseState();
            }
        }

        @Override
        public long token() {
            LocalLockState state = stateIfOwner();
            HeldLock held = state == null ? null : state.held;
            if (held == null) {
                throw new IllegalMonitorStateException(
                        "The current thread does not hold lock " + name);
            }
            return held.token();
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("Distributed locks do not support conditions");
        }

        @Override
        public String toString() {
            return "lock " + name;
        }
    }
}
