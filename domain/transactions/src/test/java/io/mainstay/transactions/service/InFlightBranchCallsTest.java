package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.state.TransactionMachine;
import io.mainstay.transactions.view.GlobalTransactionView;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

class InFlightBranchCallsTest {
    private static final String QUEUE = "queue:///orders";

    private final List<Consumer<CallResult>> started = new ArrayList<>();
    private final List<Consumer<Result<GlobalTransaction>>> proposed = new ArrayList<>();
    private final InFlightBranchCalls calls =
            new InFlightBranchCalls(
                    (_, done) -> started.add(done), (_, done) -> proposed.add(done), () -> 1);

    @BeforeEach
    void lead() {
        calls.attach(new TransactionMachine(new GlobalTransactionView(), _ -> {}));
        calls.onLeadershipGained(1);
    }

    @Test
    void pauseWaitsOnlyForPublishesAndDefersNewOnes() {
        dispatch(1, QUEUE);
        var drained = calls.pausePublishes();
        dispatch(2, QUEUE);
        dispatch(3, "http://localhost/pay");
        assertThat(started).hasSize(2);

        started.getFirst().accept(new CallResult(CallResult.Kind.SUCCESS, ""));
        assertThat(drained).isNotDone();
        proposed.getFirst().accept(new Result.Rejected<>(Result.Kind.NOT_FOUND, "not found"));
        assertThat(drained).isDone();

        calls.resumePublishes();
        assertThat(started).hasSize(3);
    }

    @Test
    void deferredPublishesAreLeftToTheNextLeader() {
        assertThat(calls.pausePublishes()).isDone();
        dispatch(1, QUEUE);
        calls.onLeadershipLost(1);
        calls.resumePublishes();
        assertThat(started).isEmpty();

        calls.onLeadershipGained(3);
        dispatch(1, QUEUE);
        assertThat(started).hasSize(1);
    }

    private void dispatch(long number, String target) {
        calls.dispatch(
                new BranchCall(
                        "default",
                        "gid" + number,
                        number,
                        TransactionMode.MESSAGE,
                        "01",
                        BranchOperation.ACTION,
                        target,
                        "",
                        new TreeMap<>(),
                        0,
                        1,
                        1_000,
                        new HandoffId(1, number)));
    }
}
