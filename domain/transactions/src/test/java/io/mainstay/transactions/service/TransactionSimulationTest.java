package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Answer;

import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Transactions on three voters under every fault: each one ends, its branches have done all of it or nothing, and nobody was called without a decision.
class TransactionSimulationTest {

    private static final int SEEDS_FOR_A_BUG = 30;

    private static FaultMix faults() {
        return FaultMix.withGoodClocks(6_000, 12);
    }

    @Test
    void everyTransactionEndsWhole() {
        SimulationRunner.run(
                "domain/transactions TransactionSimulationTest#everyTransactionEndsWhole",
                5,
                3,
                TransactionSimulationTest::faults,
                TransactionWorkload::new);
    }

    private static String found(
            boolean barrier, UnaryOperator<BranchCaller> way, UnaryOperator<RaftGroup> door) {
        return String.valueOf(
                SimulationRunner.firstFailure(
                        SEEDS_FOR_A_BUG,
                        3,
                        TransactionSimulationTest::faults,
                        () -> new TransactionWorkload(new SimulatedBranches(barrier), way, door)));
    }

    private static UnaryOperator<BranchCaller> way(
            BiFunction<BranchCall, CallResult, Optional<CallResult>> change) {
        return sound ->
                new BranchCaller() {
                    @Override
                    public Optional<String> objection(String target) {
                        return Optional.empty();
                    }

                    @Override
                    public void call(BranchCall call, Consumer<CallResult> done) {
                        sound.call(call, result -> change.apply(call, result).ifPresent(done));
                    }
                };
    }

    @Test
    void servicesWithoutABarrierAreNoticed() {
        assertThat(found(false, way -> way, door -> door)).contains("effects");
    }

    @Test
    void answersThatAreSwallowedAreNoticed() {
        UnaryOperator<BranchCaller> deaf =
                way(
                        (call, result) ->
                                result.answer() == Answer.UNKNOWN
                                        ? Optional.empty()
                                        : Optional.of(result));
        assertThat(found(true, deaf, door -> door)).contains("did not converge");
    }

    @Test
    void guessedAnswersAreNoticed() {
        UnaryOperator<BranchCaller> hopeful =
                way(
                        (call, result) ->
                                Optional.of(
                                        result.answer() == Answer.UNKNOWN
                                                ? CallResult.SUCCESS
                                                : result));
        assertThat(found(true, hopeful, door -> door)).contains("effects");
    }

    /// A leader that does not go on with what the one before it had under way.
    @Test
    void forgottenCallsAreNoticed() {
        UnaryOperator<RaftGroup> forgetful =
                sound ->
                        (RaftGroup)
                                Proxy.newProxyInstance(
                                        RaftGroup.class.getClassLoader(),
                                        new Class<?>[] {RaftGroup.class},
                                        (_, method, args) -> {
                                            if (args != null && args[0] instanceof BranchCalls) {
                                                return null;
                                            }
                                            try {
                                                return method.invoke(sound, args);
                                            } catch (InvocationTargetException e) {
                                                throw e.getCause();
                                            }
                                        });
        assertThat(found(true, way -> way, forgetful)).contains("did not converge");
    }
}
