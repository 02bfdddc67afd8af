package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Simulates transactions on three voters under every fault. Each transaction must end, either all
/// or none of its branches must take effect, and no branch may be called without a decision.
class TransactionSimulationTest {

    private static final int SEEDS_FOR_A_BUG = 30;

    /// Each of the workload's tiny archive blocks takes a whole slot on disk, and a replica that
    /// installs a snapshot holds two archives.
    private static final long DISK_BYTES = 256L << 20;

    private static FaultMix faults() {
        FaultMix mix = FaultMix.withGoodClocks(6_000, 12);
        mix.diskBytes = DISK_BYTES;
        return mix;
    }

    @Test
    @LongTest
    void transactionsStayAtomicWhileReplicasMove() {
        SimulationRunner.run(
                "domain/transactions TransactionSimulationTest#transactionsStayAtomicWhileReplicasMove",
                1,
                4,
                () ->
                        FaultMix.allFaultsWith(
                                mix -> {
                                    mix.replicaMoveMs = 600;
                                    mix.opMs = 20;
                                }),
                GlobalTransactionWorkload::new);
    }

    @Test
    void everyTransactionEndsAtomically() {
        SimulationRunner.run(
                "domain/transactions TransactionSimulationTest#everyTransactionEndsAtomically",
                5,
                3,
                TransactionSimulationTest::faults,
                GlobalTransactionWorkload::new);
    }

    @Test
    void parkedTransactionsEndAtomicallyOnceResolved() {
        SimulationRunner.run(
                "domain/transactions TransactionSimulationTest#parkedTransactionsEndAtomicallyOnceResolved",
                3,
                3,
                TransactionSimulationTest::faults,
                GlobalTransactionWorkload::withParking);
    }

    private static String firstFailure(
            boolean barrier, UnaryOperator<BranchCaller> callerWrapper, boolean resumesCalls) {
        return String.valueOf(
                SimulationRunner.firstFailure(
                        SEEDS_FOR_A_BUG,
                        3,
                        TransactionSimulationTest::faults,
                        () ->
                                new GlobalTransactionWorkload(
                                        new SimulatedBranches(barrier),
                                        callerWrapper,
                                        resumesCalls)));
    }

    private static UnaryOperator<BranchCaller> mapResults(
            BiFunction<BranchCall, CallResult, Optional<CallResult>> change) {
        return delegate ->
                new BranchCaller() {
                    @Override
                    public Optional<String> validateTarget(String target) {
                        return Optional.empty();
                    }

                    @Override
                    public void call(BranchCall call, Consumer<CallResult> done) {
                        delegate.call(call, result -> change.apply(call, result).ifPresent(done));
                    }
                };
    }

    @Test
    @LongTest
    void missingBarrierIsDetected() {
        assertThat(firstFailure(false, callerWrapper -> callerWrapper, true)).contains("effects");
    }

    @Test
    @LongTest
    void droppedResultsAreDetected() {
        UnaryOperator<BranchCaller> dropsUnknown =
                mapResults(
                        (call, result) ->
                                result.kind() == Kind.UNKNOWN
                                        ? Optional.empty()
                                        : Optional.of(result));
        assertThat(firstFailure(true, dropsUnknown, true)).contains("did not converge");
    }

    @Test
    @LongTest
    void guessedResultsAreDetected() {
        UnaryOperator<BranchCaller> assumesSuccess =
                mapResults(
                        (call, result) ->
                                Optional.of(
                                        result.kind() == Kind.UNKNOWN
                                                ? CallResult.SUCCESS
                                                : result));
        assertThat(firstFailure(true, assumesSuccess, true)).contains("effects");
    }

    /// Plants a leader that does not resume the pending calls of its predecessor.
    @Test
    @LongTest
    void callsLostInFailoverAreDetected() {
        assertThat(firstFailure(true, callerWrapper -> callerWrapper, false))
                .contains("did not converge");
    }
}
