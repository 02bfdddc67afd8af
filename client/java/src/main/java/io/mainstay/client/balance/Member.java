package io.mainstay.client.balance;

import io.mainstay.client.Instance;

import java.util.concurrent.atomic.AtomicInteger;

/// One instance as a balancer knows it: how many calls are in flight, and whether it may have more.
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

    /// Calls that were picked and have not ended.
    public int inFlight() {
        return stats.inFlight.get();
    }

    /// Whether it failed and gets no calls for now.
    public boolean ejected() {
        return stats.ejected;
    }

    long hash() {
        return hash;
    }

    CallStats stats() {
        return stats;
    }

    /// What outlives a change of the instance's description as long as it stays at the same address.
    static final class CallStats {
        final AtomicInteger inFlight = new AtomicInteger();

        /// Written under the record's lock.
        volatile boolean ejected;

        private boolean trialInFlight;
        private int badResponses;
        private int ejections;
        private long ejectedUntilNanos;

        /// Whether this call may be the one that tries an ejected instance.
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

        /// @return whether it is ejected now and was not before
        synchronized boolean onFailure(Failure failure, boolean trial, Ejection rules, long nowNanos) {
            if (failure == Failure.RESPONSE && !trial && ++badResponses < rules.responses()) {
                return false;
            }
            // Calls that began before the ejection say nothing new.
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
