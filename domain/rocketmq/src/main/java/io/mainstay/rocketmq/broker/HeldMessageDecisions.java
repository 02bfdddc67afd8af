package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.access.api.Action;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.BrokerException.Reason;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.MessageId;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Commits and rolls back half messages, and recalls delayed ones, as one user. Immutable.
public final class HeldMessageDecisions {
    /// The error of a commit that has no effect.
    public static final String NOT_PENDING =
            "The transaction is rolled back or unknown, or was committed more than 10 minutes ago";

    private static final int DECISION_ATTEMPTS = 3;

    /// How long a commit overrides the rollback of a check.
    private static final long LATE_COMMIT_MS = TimeUnit.HOURS.toMillis(1);

    private final Broker broker;
    private final BrokerSession session;

    HeldMessageDecisions(Broker broker, BrokerSession session) {
        this.broker = broker;
        this.session = session;
    }

    /// Commits a half message. Repeating a recent commit succeeds.
    ///
    /// @return false if the message is rolled back or unknown
    public CompletableFuture<Boolean> commit(long id, String uniqueKey) {
        return decide(id, held -> broker.held.commit(held, Hold.tokenOf(uniqueKey)));
    }

    /// @param isFromCheck whether the decision may be the response to a check
    /// @return false if the half message already had a decision, or does not exist
    public CompletableFuture<Boolean> rollBack(long id, String uniqueKey, boolean isFromCheck) {
        long token = Hold.tokenOf(uniqueKey);
        return decide(
                id,
                held ->
                        isFromCheck
                                ? broker.held.rollBackAfterCheck(held, token, LATE_COMMIT_MS)
                                : broker.held.rollBack(held, token));
    }

    /// Deletes a delayed message.
    ///
    /// @return false if it is already delivered or recalled
    public CompletableFuture<Boolean> recall(String topic, long id, String uniqueKey) {
        session.permissions().checkTopic(KafkaAcl.WRITE, topic);
        return decide(
                id,
                held -> {
                    if (!held.topic().name().equals(RocketMqNames.storedTopic(topic))) {
                        throw BrokerSession.noMessage(id);
                    }
                    return broker.held.recall(held, Hold.tokenOf(uniqueKey));
                });
    }

    private CompletableFuture<Boolean> decide(
            long id, Function<MessageId, CompletableFuture<HeldRecords.Outcome>> decision) {
        session.permissions().checkRole(Action.WRITE);
        return session.resolve(KafkaAcl.WRITE, id)
                .thenCompose(
                        found ->
                                found.held()
                                        ? repeat(() -> decision.apply(found), DECISION_ATTEMPTS)
                                        : completedFuture(HeldRecords.Outcome.NOT_HELD))
                .thenApply(
                        outcome ->
                                switch (outcome) {
                                    case DONE -> true;
                                    case NOT_HELD -> false;
                                    case UNAVAILABLE ->
                                            throw BrokerException.unavailable(
                                                    "The message's queue has no reachable leader");
                                    case UNKNOWN ->
                                            throw new BrokerException(
                                                    Reason.UNKNOWN,
                                                    "The request may or may not have taken effect");
                                });
    }

    /// Clients send decisions one way, and do not repeat them.
    private CompletableFuture<HeldRecords.Outcome> repeat(
            Supplier<CompletableFuture<HeldRecords.Outcome>> decision, int attempts) {
        return decision.get()
                .thenCompose(
                        first -> {
                            boolean isUnknown = first == HeldRecords.Outcome.UNKNOWN;
                            if (attempts == 1
                                    || !(isUnknown || first == HeldRecords.Outcome.UNAVAILABLE)) {
                                return completedFuture(first);
                            }
                            return completedFuture(first)
                                    .thenComposeAsync(
                                            _ -> repeat(decision, attempts - 1),
                                            broker.scheduler::defer)
                                    .thenApply(
                                            later ->
                                                    isUnknown && later != HeldRecords.Outcome.DONE
                                                            ? first
                                                            : later);
                        });
    }
}
