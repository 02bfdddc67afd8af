package io.mainstay.head.kafka;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.ProducerTransactions;
import io.mainstay.log.api.ProducerTransactions.TransactionDescription;
import io.mainstay.log.api.ProducerTransactions.State;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.coordinator.ConsumerGroupCoordinator;
import io.mainstay.platform.Clock;

import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Tells admins which producers have a transaction open, since when, and where.
record TransactionLists(TopicStore logs, ProducerTransactions transactions, Clock clock) {

    private static final Set<String> STATES =
            Set.of(
                    "Empty",
                    "Ongoing",
                    "PrepareCommit",
                    "PrepareAbort",
                    "CompleteCommit",
                    "CompleteAbort",
                    "Dead",
                    "PrepareEpochFence");

    /// Kafka's name for the state of a transaction.
    private static String stateOf(TransactionDescription its) {
        return switch (its.state()) {
            case OPEN -> "Ongoing";
            case COMMITTING -> "PrepareCommit";
            case ABORTING -> "PrepareAbort";
            case EMPTY ->
                    switch (its.endReason()) {
                        case UNKNOWN, NONE -> "Empty";
                        case REQUESTED, TIMED_OUT, REPLACED ->
                                its.commit() ? "CompleteCommit" : "CompleteAbort";
                    };
        };
    }

    void list(Call call) {
        ListTransactionsRequestData asked = call.data(ListTransactionsRequestData.class);
        ListTransactionsResponseData answer = new ListTransactionsResponseData();
        for (String state : asked.stateFilters()) {
            if (!STATES.contains(state)) {
                answer.unknownStateFilters().add(state);
            }
        }
        Predicate<String> matches;
        try {
            String pattern = asked.transactionalIdPattern();
            matches =
                    pattern == null || pattern.isEmpty()
                            ? name -> true
                            : Pattern.compile(pattern)::matches;
        } catch (PatternSyntaxException invalid) {
            call.refuse(Errors.INVALID_REGULAR_EXPRESSION.exception(invalid.getMessage()));
            return;
        } catch (StackOverflowError tooDeep) {
            // RE2/J recurses for each nested group.
            call.refuse(
                    Errors.INVALID_REGULAR_EXPRESSION.exception(
                            "The pattern is nested too deeply"));
            return;
        }
        for (TransactionDescription each : transactions.list()) {
            if (isAskedFor(each, asked) && matches.test(each.name())) {
                answer.transactionStates()
                        .add(
                                new ListTransactionsResponseData.TransactionState()
                                        .setTransactionalId(each.name())
                                        .setProducerId(each.producer().id())
                                        .setTransactionState(stateOf(each)));
            }
        }
        call.answer(answer);
    }

    private boolean isAskedFor(TransactionDescription each, ListTransactionsRequestData asked) {
        List<String> states = asked.stateFilters();
        List<Long> producers = asked.producerIdFilters();
        return (states.isEmpty() || states.contains(stateOf(each)))
                && (producers.isEmpty() || producers.contains(each.producer().id()))
                && (asked.durationFilter() < 0
                        || (each.state() != State.EMPTY
                                && clock.wallMs() - each.sinceMs() > asked.durationFilter()));
    }

    void describe(Call call) {
        DescribeTransactionsResponseData answer = new DescribeTransactionsResponseData();
        for (String name : call.data(DescribeTransactionsRequestData.class).transactionalIds()) {
            answer.transactionStates().add(described(name));
        }
        call.answer(answer);
    }

    private TransactionState described(String name) {
        TransactionDescription its = transactions.find(name);
        Errors error;
        if (name.isEmpty()) {
            error = Errors.INVALID_REQUEST;
        } else if (!transactions.isCoordinator(name)) {
            error = Errors.NOT_COORDINATOR;
        } else if (its == null) {
            error = Errors.TRANSACTIONAL_ID_NOT_FOUND;
        } else {
            return described(its);
        }
        return new TransactionState().setTransactionalId(name).setErrorCode(error.code());
    }

    private TransactionState described(TransactionDescription its) {
        TransactionState state =
                new TransactionState()
                        .setTransactionalId(its.name())
                        .setTransactionState(stateOf(its))
                        .setTransactionTimeoutMs(its.timeoutMs())
                        .setTransactionStartTimeMs(its.state() == State.EMPTY ? -1 : its.sinceMs())
                        .setProducerId(its.producer().id())
                        .setProducerEpoch(its.producer().epoch());
        for (long partition : its.partitions()) {
            TopicView topic = logs.topics().topic(TopicView.numberOf(partition));
            // One that is gone has nothing open.
            if (topic != null) {
                add(state, topic.name(), TopicView.indexOf(partition));
            }
        }
        its.groups().forEach(partition -> add(state, ConsumerGroupCoordinator.TOPIC, partition));
        return state;
    }

    private static void add(TransactionState state, String topic, int partition) {
        TopicData data = state.topics().find(topic);
        if (data == null) {
            data = new TopicData().setTopic(topic);
            state.topics().add(data);
        }
        data.partitions().add(partition);
    }
}
