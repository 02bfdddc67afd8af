package io.mainstay.client.balance;

import io.mainstay.client.Instance;

import java.util.concurrent.atomic.AtomicBoolean;

/// An instance picked for one call. Report the call's outcome once; later reports are ignored.
public final class Pick implements AutoCloseable {

    private final LoadBalancer balancer;
    private final Member member;
    private final boolean trial;
    private final AtomicBoolean completed = new AtomicBoolean();

    Pick(LoadBalancer balancer, Member member, boolean trial) {
        this.balancer = balancer;
        this.member = member;
        this.trial = trial;
        member.stats().inFlight.incrementAndGet();
    }

    public Instance instance() {
        return member.instance();
    }

    public void succeeded() {
        if (complete()) {
            member.stats().onSuccess();
        }
    }

    public void failed(Failure failure) {
        if (complete()) {
            balancer.onFailure(member, failure, trial);
        }
    }

    /// Completes the call without judging the instance, for example because the caller cancelled
    /// it.
    @Override
    public void close() {
        if (complete() && trial) {
            member.stats().cancelTrial();
        }
    }

    private boolean complete() {
        if (completed.getAndSet(true)) {
            return false;
        }
        member.stats().inFlight.decrementAndGet();
        return true;
    }
}
