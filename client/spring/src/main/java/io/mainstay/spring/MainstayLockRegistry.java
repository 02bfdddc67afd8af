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

/// Spring Integration's locks, kept by the nodes. A lock is reentrant, as Spring's are: threads of this process take turns here, and one of them at a time asks a node.
public class MainstayLockRegistry implements LockRegistry {

    private static final Duration FOREVER = Duration.ofDays(10_000);

    private final LockClient client;

    /// Those that somebody has or wants.
    private final ConcurrentHashMap<String, LocalLockState> inUse = new ConcurrentHashMap<>();

    public MainstayLockRegistry(LockClient client) {
        this.client = client;
    }

    /// @param lockKey its text is the lock's name
    @Override
    public FencedLock obtain(Object lockKey) {
        return new ReentrantFencedLock(String.valueOf(lockKey));
    }

    /// What the threads of this process share of a lock.
    private static final class LocalLockState {
        private final ReentrantLock localLock = new ReentrantLock();

        /// Threads that have or want it. Changed within [ConcurrentHashMap#compute].
        private int users;

        /// Guarded by the turn.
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
                                client.tryLock(name, remaining.isNegative() ? Duration.ZERO : remaining);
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

        /// It was lost while this thread had it: nothing of that is left.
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

        /// @throws ConcurrentModificationException if others may have had the lock meanwhile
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
