package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.ProducerTransactions.Done;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.command.ProducerTransactionCommand;
import io.mainstay.topics.command.ProducerTransactionCommand.Add;
import io.mainstay.topics.command.ProducerTransactionCommand.Begin;
import io.mainstay.topics.command.ProducerTransactionCommand.End;
import io.mainstay.topics.command.ProducerTransactionCommand.Ended;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

/// Checks the state transitions of a producer's transaction.
class ProducerTransactionsMachineTest {

    private static final String NAME = "payments";
    private static final Rejected BUSY = new Rejected(Reason.BUSY);

    private final ProducerTransactionsMachine machine = new ProducerTransactionsMachine();
    private long offset;

    private Outcome apply(ProducerTransactionCommand command) {
        Outcome outcome =
                machine.apply(
                                ++offset,
                                1_000,
                                machine.decode(
                                        ProducerTransactionCommand.LEVEL,
                                        ProducerTransactionCommand.CODEC.encode(command)))
                        .reply();
        machine.publish(offset);
        return outcome;
    }

    private Outcome begin() {
        return apply(new Begin(NAME, 60_000, Producer.NONE, 77));
    }

    private Outcome add(Producer producer) {
        return apply(new Add(NAME, producer, List.of(5L), List.of(3)));
    }

    private State state() {
        return Objects.requireNonNull(machine.producer(NAME)).state();
    }

    private static Producer at(int epoch) {
        return new Producer(77, (short) epoch);
    }

    @Test
    void aTransactionIsDecidedAndThenEnded() {
        assertThat(begin()).isEqualTo(new Done(at(0)));
        assertThat(add(at(0))).isEqualTo(new Done(at(0)));
        assertThat(apply(new End(NAME, at(0), true, false))).isEqualTo(new Done(at(0)));
        assertThat(state()).isEqualTo(State.COMMITTING);

        assertThat(add(at(0))).isEqualTo(BUSY);
        assertThat(apply(new End(NAME, at(0), false, false)))
                .isEqualTo(new Rejected(Reason.WRONG_STATE));
        apply(new Ended(NAME, at(0)));

        assertThat(state()).isEqualTo(State.EMPTY);
        // A retry after a lost response gets the same result.
        assertThat(apply(new End(NAME, at(0), true, false))).isEqualTo(new Done(at(0)));
        assertThat(add(at(0))).isEqualTo(new Done(at(0)));
    }

    @Test
    void newInstanceAbortsThePreviousOpenTransaction() {
        begin();
        add(at(0));

        assertThat(begin()).isEqualTo(BUSY);
        assertThat(state()).isEqualTo(State.ABORTING);
        assertThat(apply(new End(NAME, at(0), true, false))).isEqualTo(new Rejected(Reason.FENCED));
        apply(new Ended(NAME, at(1)));

        assertThat(begin()).isEqualTo(new Done(at(2)));
    }

    @Test
    void producerRecoversAfterAnErrorAndMayRetry() {
        begin();
        Begin again = new Begin(NAME, 60_000, at(0), 78);

        assertThat(apply(again)).isEqualTo(new Done(at(1)));
        assertThat(apply(again)).isEqualTo(new Done(at(1)));
        begin();
        assertThat(apply(again)).isEqualTo(new Rejected(Reason.FENCED));
    }

    @Test
    void unknownProducersAreRejected() {
        assertThat(add(at(0))).isEqualTo(new Rejected(Reason.UNKNOWN_PRODUCER));
        begin();
        assertThat(add(new Producer(1, (short) 0)))
                .isEqualTo(new Rejected(Reason.UNKNOWN_PRODUCER));
    }
}
