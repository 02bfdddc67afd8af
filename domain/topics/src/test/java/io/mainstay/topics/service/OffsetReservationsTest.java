package io.mainstay.topics.service;

import static io.mainstay.topics.service.OffsetReservations.COUNT;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.command.PartitionCommand.ReserveOffsets;
import io.mainstay.topics.command.PartitionCommandCodec;

import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/// Checks that no more offsets are unsynced than a partition has reserved.
class OffsetReservationsTest {

    private static final long PARTITION = 7;
    private static final Result<AppendedBatch> DONE =
            new Result.Applied<>(new AppendedBatch.Stored(0, 0));

    private final Deque<Proposal> proposed = new ArrayDeque<>();
    private final OffsetReservations reservations =
            new OffsetReservations(
                    1, new CommandBatcher<>(group(), MachineId.LOGS, 1 << 20, new Failures()));

    private RaftGroup group() {
        return (RaftGroup)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {RaftGroup.class},
                        (proxy, method, arguments) ->
                                method.isDefault()
                                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                                        : proposed.add((Proposal) arguments[0]));
    }

    private static final class Failures
            implements CommandBatcher.FailureReplyFactory<Result<AppendedBatch>> {
        @Override
        public Result<AppendedBatch> rejected(ProposalOutcome.Rejected rejected) {
            return new Result.Rejected<>(AppendError.BUSY, rejected.message());
        }

        @Override
        public Result<AppendedBatch> unknown(String message) {
            return new Result.Unknown<>(message);
        }
    }

    private void applyReservation(int count) {
        Proposal proposal = proposed.remove();
        var expected = new ReserveOffsets(PARTITION, count);
        assertThat(proposal.durability().requiresSyncBeforeApply()).isTrue();
        assertThat(
                        proposal.anyCommand(
                                (_, command) ->
                                        PartitionCommandCodec.decode(proposal.level(), command, 0)
                                                .equals(expected)))
                .isTrue();
        proposal.completion().onComplete(new ProposalOutcome.Applied(1, List.of(DONE)));
    }

    private Consumer<Result<AppendedBatch>> begin(int offsets) {
        return reservations.tryAcquire(PARTITION, offsets, _ -> {});
    }

    private void reserve() {
        assertThat(begin(1)).isNull();
        applyReservation(COUNT);
    }

    @Test
    void appendsAreSyncedUntilAReservationIsApplied() {
        assertThat(begin(1)).isNull();
        assertThat(begin(1)).isNull();
        proposed.remove().completion().onComplete(new ProposalOutcome.Unknown("timeout"));
        reserve();
        begin(COUNT - 1).accept(DONE);
        begin(1).accept(DONE);
        reserve();
        assertThat(begin(COUNT)).isNotNull();
    }

    @Test
    void appendInFlightCountsAgainstTheNextReservation() {
        reserve();
        var overtaken = begin(COUNT);
        reserve();
        overtaken.accept(DONE);
        assertThat(begin(1)).isNull();
    }

    @Test
    void reservationIsReleasedAfterAnIdleInterval() {
        reserve();
        reservations.releaseIdle();
        begin(1).accept(DONE);
        reservations.releaseIdle();
        assertThat(proposed).isEmpty();

        reservations.releaseIdle();
        assertThat(begin(1)).isNull();
        applyReservation(0);
        reserve();
    }

    @Test
    void reservationIsKeptWhileAnAppendIsInFlight() {
        reserve();
        var inFlight = begin(1);
        assertThat(reservations.releaseAll()).isDone();
        assertThat(proposed).isEmpty();

        inFlight.accept(DONE);
        var released = reservations.releaseAll();
        assertThat(released).isNotDone();
        applyReservation(0);
        assertThat(released).isDone();
    }
}
