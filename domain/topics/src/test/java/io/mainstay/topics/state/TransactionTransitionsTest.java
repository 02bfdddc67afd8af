package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.ProducerTransactions.Done;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.command.ProducerTransactionCommand;
import io.mainstay.topics.command.ProducerTransactionCommand.Complete;
import io.mainstay.topics.command.ProducerTransactionCommand.Decide;
import io.mainstay.topics.command.ProducerTransactionCommand.Enlist;
import io.mainstay.topics.command.ProducerTransactionCommand.Expire;
import io.mainstay.topics.command.ProducerTransactionCommand.Initialize;
import io.mainstay.topics.view.ProducerTransactionView;

import org.junit.jupiter.api.Test;

import java.util.List;

class TransactionTransitionsTest {

    private static final String NAME = "payments";
    private static final int TIMEOUT_MS = 1_000;
    private static final long FIRST_ID = 77;
    private static final long NEXT_ID = 78;

    private final ProducerTransactionsMachine machine = new ProducerTransactionsMachine();
    private long timeMs = 1;

    private Outcome apply(ProducerTransactionCommand command) {
        ProducerTransactionCommand decoded =
                machine.decode(
                        ProducerTransactionCommand.CODEC.levelOf(command),
                        ProducerTransactionCommand.CODEC.encode(command));
        Outcome outcome = machine.apply(0, timeMs, decoded).reply();
        machine.publish(0);
        return outcome;
    }

    private static Producer at(int epoch) {
        return new Producer(FIRST_ID, (short) epoch);
    }

    private Outcome initialize(Producer known) {
        return apply(new Initialize(NAME, TIMEOUT_MS, known, FIRST_ID));
    }

    private Outcome enlist(Producer producer) {
        return apply(new Enlist(NAME, producer, List.of(5L), List.of()));
    }

    private Outcome decide(Producer producer, boolean commit, boolean bumpsEpoch) {
        return apply(new Decide(NAME, producer, commit, bumpsEpoch, NEXT_ID));
    }

    private ProducerTransactionView view() {
        return machine.producer(NAME);
    }

    private void complete() {
        apply(new Complete(NAME, view().number()));
    }

    @Test
    void eachEndBumpsTheEpochAndItsRetryGetsTheSameResponse() {
        initialize(Producer.NONE);
        enlist(at(0));

        assertThat(decide(at(0), true, true)).isEqualTo(new Done(at(1)));
        complete();

        assertThat(decide(at(0), true, true)).isEqualTo(new Done(at(1)));
        assertThat(decide(at(0), false, true)).isEqualTo(new Rejected(Reason.WRONG_STATE));
        assertThat(enlist(at(0))).isEqualTo(new Rejected(Reason.FENCED));
        assertThat(decide(at(1), true, true)).isEqualTo(new Rejected(Reason.WRONG_STATE));
        assertThat(decide(at(1), false, true)).isEqualTo(new Done(at(2)));
    }

    @Test
    void replacedProducerIsNotMistakenForARetry() {
        initialize(Producer.NONE);
        enlist(at(0));

        assertThat(initialize(Producer.NONE)).isEqualTo(new Rejected(Reason.BUSY));
        complete();

        assertThat(decide(at(0), false, true)).isEqualTo(new Rejected(Reason.FENCED));
        assertThat(initialize(at(0))).isEqualTo(new Rejected(Reason.FENCED));
        assertThat(initialize(Producer.NONE)).isEqualTo(new Done(at(2)));
    }

    @Test
    void aProducerRecoversWhileItsOwnTransactionIsOpen() {
        initialize(Producer.NONE);
        enlist(at(0));

        assertThat(initialize(at(0))).isEqualTo(new Rejected(Reason.BUSY));
        assertThat(initialize(at(0))).isEqualTo(new Rejected(Reason.BUSY));
        complete();

        assertThat(initialize(at(0))).isEqualTo(new Done(at(1)));
    }

    @Test
    void onlyAnExpiredTransactionIsAbortedAndItsProducerContinues() {
        initialize(Producer.NONE);
        enlist(at(0));
        timeMs += TIMEOUT_MS;
        apply(new Expire(NAME, NEXT_ID));
        assertThat(view().state()).isEqualTo(State.OPEN);

        timeMs++;
        apply(new Expire(NAME, NEXT_ID));
        complete();

        assertThat(decide(at(0), true, true)).isEqualTo(new Rejected(Reason.FENCED));
        assertThat(enlist(at(0))).isEqualTo(new Rejected(Reason.FENCED));
        assertThat(decide(at(0), false, true)).isEqualTo(new Done(at(1)));
    }

    @Test
    void aLateCompletionLeavesTheNextTransactionAlone() {
        initialize(Producer.NONE);
        enlist(at(0));
        decide(at(0), true, false);
        long first = view().number();
        complete();
        enlist(at(0));
        decide(at(0), true, false);

        apply(new Complete(NAME, first));

        assertThat(view().state()).isEqualTo(State.COMMITTING);
    }

    @Test
    void exhaustedEpochsLeadToANewIdAfterTheMarkers() {
        initialize(Producer.NONE);
        for (int epoch = 0; epoch < TransactionTransitions.MAX_EPOCH; epoch++) {
            decide(at(epoch), false, true);
        }
        Producer last = at(TransactionTransitions.MAX_EPOCH);
        Producer successor = new Producer(NEXT_ID, (short) 0);
        enlist(last);

        assertThat(decide(last, true, true)).isEqualTo(new Done(successor));
        assertThat(view().producer()).as("of the markers").isEqualTo(last.withNextEpoch());
        complete();

        assertThat(decide(last, true, true)).isEqualTo(new Done(successor));
        assertThat(enlist(last)).isEqualTo(new Rejected(Reason.FENCED));
        assertThat(enlist(successor)).isEqualTo(new Done(successor));
    }

    @Test
    void restoreFencesEveryEpochAndAbortsTheOpenTransaction() {
        initialize(Producer.NONE);
        apply(new Enlist(NAME, at(0), List.of(1L), List.of()));
        apply(new ProducerTransactionCommand.FenceAll());
        assertThat(machine.producer(NAME).state()).isEqualTo(State.ABORTING);
        apply(new Complete(NAME, machine.producer(NAME).number()));

        for (Producer running : List.of(at(0), at(1), at(9))) {
            assertThat(
                            List.of(
                                    apply(new Decide(NAME, running, true, false, NEXT_ID)),
                                    apply(new Decide(NAME, running, true, true, NEXT_ID)),
                                    apply(new Enlist(NAME, running, List.of(1L), List.of())),
                                    initialize(running)))
                    .containsOnly(new Rejected(Reason.FENCED));
        }
        assertThat(apply(new Initialize(NAME, TIMEOUT_MS, Producer.NONE, NEXT_ID)))
                .isEqualTo(new Done(new Producer(NEXT_ID, (short) 0)));
    }
}
