package io.mainstay.head.kafka;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import io.mainstay.platform.Clock;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.api.ProducerTransactions.TransactionDescription;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;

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

/// Handles ListTransactions and DescribeTransactions, which show each producer's transaction state,
/// start time and partitions.
record TransactionAdminCalls(TopicStore logs, ProducerTransactions transactions, Clock clock) {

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

    /// Returns Kafka's name for the state of a transaction.
    private static String stateOf(TransactionDescription transaction) {
        return switch (transaction.state()) {
            case OPEN -> "Ongoing";
            case COMMITTING -> "PrepareCommit";
            case ABORTING -> "PrepareAbort";
            case EMPTY ->
                    switch (transaction.endReason()) {
                        case UNKNOWN, NONE -> "Empty";
                        case REQUESTED, TIMED_OUT, REPLACED ->
                                transaction.commit() ? "CompleteCommit" : "CompleteAbort";
                    };
        };
    }

    void list(KafkaCall call) {
        ListTransactionsRequestData request = call.data(ListTransactionsRequestData.class);
        ListTransactionsResponseData response = new ListTransactionsResponseData();
        for (String state : request.stateFilters()) {
            if (!STATES.contains(state)) {
                response.unknownStateFilters().add(state);
            }
        }
        Predicate<String> matches;
        try {
            String pattern = request.transactionalIdPattern();
            matches =
                    pattern == null || pattern.isEmpty()
                            ? name -> true
                            : Pattern.compile(pattern)::matches;
        } catch (PatternSyntaxException invalid) {
            call.reject(Errors.INVALID_REGULAR_EXPRESSION.exception(invalid.getMessage()));
            return;
        } catch (StackOverflowError tooDeep) {
            // RE2/J recurses for each nested group.
            call.reject(
                    Errors.INVALID_REGULAR_EXPRESSION.exception(
                            "The pattern is nested too deeply"));
            return;
        }
        for (TransactionDescription transaction : transactions.list()) {
            if (matchesFilters(transaction, request) && matches.test(transaction.name())) {
                response.transactionStates()
                        .add(
                                new ListTransactionsResponseData.TransactionState()
                                        .setTransactionalId(transaction.name())
                                        .setProducerId(transaction.producer().id())
                                        .setTransactionState(stateOf(transaction)));
            }
        }
        call.respond(response);
    }

    private boolean matchesFilters(
            TransactionDescription transaction, ListTransactionsRequestData request) {
        List<String> states = request.stateFilters();
        List<Long> producers = request.producerIdFilters();
        return (states.isEmpty() || states.contains(stateOf(transaction)))
                && (producers.isEmpty() || producers.contains(transaction.producer().id()))
                && (request.durationFilter() < 0
                        || (transaction.state() != State.EMPTY
                                && clock.wallMs() - transaction.sinceMs()
                                        > request.durationFilter()));
    }

    void describe(KafkaCall call) {
        DescribeTransactionsResponseData response = new DescribeTransactionsResponseData();
        for (String name : call.data(DescribeTransactionsRequestData.class).transactionalIds()) {
            response.transactionStates().add(toState(name));
        }
        call.respond(response);
    }

    private TransactionState toState(String name) {
        TransactionDescription transaction = transactions.find(name);
        Errors error;
        if (name.isEmpty()) {
            error = Errors.INVALID_REQUEST;
        } else if (!transactions.isCoordinator(name)) {
            error = Errors.NOT_COORDINATOR;
        } else if (transaction == null) {
            error = Errors.TRANSACTIONAL_ID_NOT_FOUND;
        } else {
            return toState(transaction);
        }
        return new TransactionState().setTransactionalId(name).setErrorCode(error.code());
    }

    private TransactionState toState(TransactionDescription transaction) {
        TransactionState state =
                new TransactionState()
                        .setTransactionalId(transaction.name())
                        .setTransactionState(stateOf(transaction))
                        .setTransactionTimeoutMs(transaction.timeoutMs())
                        .setTransactionStartTimeMs(
                                transaction.state() == State.EMPTY ? -1 : transaction.sinceMs())
                        .setProducerId(transaction.producer().id())
                        .setProducerEpoch(transaction.producer().epoch());
        for (long partition : transaction.partitions()) {
            TopicView topic = logs.topics().topic(TopicView.numberOf(partition));
            // A deleted topic has no open transaction.
            if (topic != null) {
                add(state, topic.name(), TopicView.indexOf(partition));
            }
        }
        transaction
                .groups()
                .forEach(partition -> add(state, ConsumerGroupCoordinator.TOPIC, partition));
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
