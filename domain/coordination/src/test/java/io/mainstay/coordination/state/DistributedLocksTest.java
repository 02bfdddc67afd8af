package io.mainstay.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockOutcome.Busy;
import io.mainstay.coordination.api.LockOutcome.Granted;
import io.mainstay.coordination.api.LockOutcome.Reason;
import io.mainstay.coordination.api.LockOutcome.Rejected;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.api.LockView.Holder;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.CloseSession;

import org.junit.jupiter.api.Test;

/// Tests which clients are granted a lock, and in which order.
class DistributedLocksTest {

    private static final int ALL = LockRequest.ALL;
    private static final int BARRIER = LockRequest.BARRIER;

    private final CoordinationMachine machine = new CoordinationMachine((tree, changes) -> {});
    private final MachineTestSession ann = new MachineTestSession(machine);
    private final MachineTestSession ben = new MachineTestSession(machine);
    private final MachineTestSession cid = new MachineTestSession(machine);

    private LockOutcome acquire(
            MachineTestSession client, String name, int permits, int totalPermits) {
        LockRequest request =
                new LockRequest(
                        client.session.session(), name, "one", permits, totalPermits, "data");
        return (LockOutcome)
                MachineTestSession.apply(
                        machine, 0, new CoordinationCommand.Acquire(request, true));
    }

    private LockOutcome release(MachineTestSession client, String name) {
        return (LockOutcome)
                MachineTestSession.apply(
                        machine,
                        0,
                        new CoordinationCommand.Release(client.session.session(), name, "one"));
    }

    private long token(MachineTestSession client, String name) {
        machine.publish(0);
        LockView lock = machine.defaultNamespace().locks().get(name);
        Holder has = lock == null ? null : lock.findHolder(client.session.session(), "one");
        return has == null ? 0 : has.token();
    }

    @Test
    void lockIsGrantedInFifoOrderWithIncreasingTokens() {
        long first = ((Granted) acquire(ann, "a", 1, 1)).token();
        assertThat(acquire(ben, "a", 1, 1)).isEqualTo(new Busy(0));
        assertThat(acquire(cid, "a", 1, 1)).isEqualTo(new Busy(1));
        release(ann, "a");
        long second = token(ben, "a");
        assertThat(second).isGreaterThan(first);
        assertThat(token(cid, "a")).isZero();
        MachineTestSession.apply(machine, 0, new CloseSession(ben.session.session(), 1));
        assertThat(token(cid, "a")).isGreaterThan(second);
        release(cid, "a");
        machine.publish(0);
        assertThat(machine.defaultNamespace().locks()).isEmpty();
        assertThat(release(cid, "a")).isEqualTo(new LockOutcome.NotHeld());
    }

    private LockOutcome cancelWait(MachineTestSession client, String name) {
        return (LockOutcome)
                MachineTestSession.apply(
                        machine,
                        0,
                        new CoordinationCommand.CancelWait(client.session.session(), name, "one"));
    }

    /// The request may have arrived twice through two nodes: one call times out while the other is
    /// granted the lock.
    @Test
    void cancelledWaitKeepsALockGrantedMeanwhile() {
        acquire(ann, "a", 1, 1);
        acquire(ben, "a", 1, 1);
        acquire(cid, "a", 1, 1);
        assertThat(cancelWait(cid, "a")).isEqualTo(new LockOutcome.Released());
        release(ann, "a");
        long token = token(ben, "a");
        assertThat(cancelWait(ben, "a")).isEqualTo(new Granted(token));
        assertThat(token(ben, "a")).isEqualTo(token);
        assertThat(token(cid, "a")).isZero();
    }

    @Test
    void repeatedAcquireIsIdempotent() {
        LockOutcome got = acquire(ann, "a", 1, 1);
        assertThat(acquire(ann, "a", 1, 1)).isEqualTo(got);
        acquire(ben, "a", 1, 1);
        assertThat(acquire(ben, "a", 1, 1)).isEqualTo(new Busy(0));
        release(ann, "a");
        assertThat(acquire(ben, "a", 1, 1)).isEqualTo(new Granted(token(ben, "a")));
    }

    @Test
    void readersShareAndDoNotOvertakeAWriter() {
        acquire(ann, "rw", 1, ALL);
        assertThat(acquire(ben, "rw", ALL, ALL)).isEqualTo(new Busy(0));
        assertThat(acquire(cid, "rw", 1, ALL)).isEqualTo(new Busy(1));
        release(ann, "rw");
        assertThat(token(ben, "rw")).isPositive();
        assertThat(token(cid, "rw")).isZero();
        release(ben, "rw");
        assertThat(token(cid, "rw")).isPositive();
    }

    @Test
    void cancelledWaitUnblocksLaterWaiters() {
        acquire(ann, "s", 1, 2);
        assertThat(acquire(ben, "s", 2, 2)).isInstanceOf(Busy.class);
        assertThat(acquire(cid, "s", 1, 2)).isInstanceOf(Busy.class);
        release(ben, "s");
        assertThat(token(cid, "s")).isPositive();
    }

    @Test
    void barrierReleasesAllPartiesTogether() {
        assertThat(acquire(ann, "m", BARRIER, 2)).isEqualTo(new Busy(0));
        assertThat(acquire(ann, "m", BARRIER, 2)).isEqualTo(new Busy(0));
        LockOutcome met = acquire(ben, "m", BARRIER, 2);
        assertThat(met).isEqualTo(new Granted(token(ann, "m")));
        assertThat(acquire(cid, "m", BARRIER, 2)).isEqualTo(new Busy(0));
        assertThat(acquire(cid, "m", 1, 2)).isEqualTo(new Busy(0));
        release(ann, "m");
        assertThat(acquire(ann, "m", BARRIER, 2)).isEqualTo(new Busy(1));
        assertThat(token(cid, "m")).isZero();
        release(ben, "m");
        assertThat(token(cid, "m")).isEqualTo(token(ann, "m")).isPositive();
        assertThat(acquire(ben, "m", 1, 2)).isEqualTo(new Rejected(Reason.OTHER_SIZE));
    }

    @Test
    void invalidRequestsAreRejected() {
        acquire(ann, "a", 1, 1);
        assertThat(acquire(ben, "a", 1, 2)).isEqualTo(new Rejected(Reason.OTHER_SIZE));
        assertThat(acquire(ben, " ", 1, 1)).isEqualTo(new Rejected(Reason.BAD_REQUEST));
        assertThat(acquire(ben, "b", 3, 2)).isEqualTo(new Rejected(Reason.BAD_REQUEST));
        MachineTestSession.apply(machine, 0, new CloseSession(ben.session.session(), 1));
        assertThat(acquire(ben, "b", 1, 1)).isEqualTo(new Rejected(Reason.SESSION_EXPIRED));
    }

    @Test
    void countersCount() {
        assertThat(
                        MachineTestSession.apply(
                                machine, 0, new CoordinationCommand.AddToCounter("c", 3)))
                .isEqualTo(3L);
        assertThat(
                        MachineTestSession.apply(
                                machine, 0, new CoordinationCommand.AddToCounter("c", -3)))
                .isEqualTo(0L);
        machine.publish(0);
        assertThat(machine.defaultNamespace().counters()).isEmpty();
    }
}
