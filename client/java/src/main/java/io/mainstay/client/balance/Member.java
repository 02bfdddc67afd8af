package io.mainstay.client.balance;

import io.mainstay.client.Instance;

import java.util.concurrent.atomic.AtomicInteger;

/// A load balancer's state for one instance: its calls in flight, and whether it is ejected.
public final class Member {

    private final Instance instance;
    private final long hash;
    private final CallStats stats;

    Member(Instance instance, CallStats stats) {
        this.instance = instance;
        this.stats = stats;
        this.hash = StableHash.of(instance.instanceId());
    }

    public Instance instance() {
        return instance;
    }

    /// Returns the number of calls that were picked and have not completed.
    public int inFlight() {
        return stats.inFlight.get();
    }

    /// Whether the instance is currently ejected because of failures.
    public boolean ejected() {
        return stats.ejected;
    }

    long hash() {
        return hash;
    }

    CallStats stats() {
        return stats;
    }

    /// State that survives updates of the instance, as long as its address stays the same.
    static final class CallStats {
        final AtomicInteger inFlight = new AtomicInteger();

        /// Writes are guarded by this.
        volatile boolean ejected;

        private boolean trialInFlight;
        private int badResponses;
        private int ejections;
        private long ejectedUntilNanos;

        /// Claims the single trial call to an ejected instance, if the ejection time has elapsed.
        synchronized boolean tryStartTrial(long nowNanos) {
            if (!ejected || trialInFlight || nowNanos - ejectedUntilNanos < 0) {
                return false;
            }
            trialInFlight = true;
            return true;
        }

        synchronized void onSuccess() {
            ejected = false;
            trialInFlight = false;
            badResponses = 0;
            ejections = 0;
        }

        /// @return whether this failure newly ejected the instance
        synchronized boolean onFailure(
                Failure failure, boolean trial, Ejection rules, long nowNanos) {
            if (failure == Failure.RESPONSE && !trial && ++badResponses < rules.responses()) {
                return false;
            }
            // Ignore calls that started before the ejection.
            if (ejected && !trial) {
                return false;
            }
            boolean newlyEjected = !ejected;
            ejected = true;
            trialInFlight = false;
            badResponses = 0;
            ejectedUntilNanos = nowNanos + rules.durationNanos(++ejections);
            return newlyEjected;
        }

        synchronized void cancelTrial() {
            trialInFlight = false;
        }
    }
}
