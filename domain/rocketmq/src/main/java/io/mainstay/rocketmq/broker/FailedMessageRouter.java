package io.mainstay.rocketmq.broker;

import io.mainstay.access.api.Action;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.SendReceipt;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.KafkaAcl;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/// Moves the messages that a consumer has failed to process to its group's retry or dead letter
/// topic, as one user. Immutable.
public final class FailedMessageRouter {
    private static final long FIRST_RETRY_LEVEL = 3;

    private final Broker broker;
    private final BrokerSession session;

    FailedMessageRouter(Broker broker, BrokerSession session) {
        this.broker = broker;
        this.session = session;
    }

    /// Retries a message that a consumer has failed to process, or makes it a dead letter.
    ///
    /// @param clientId the message's unique key or offset message id, or empty. After a restore from a backup, the id alone may name another message
    /// @param delayLevel 0 for the group's schedule; negative for no retry
    public CompletableFuture<SendReceipt> sendBack(
            String group, long id, String clientId, int delayLevel, int maxRetries) {
        session.permissions().checkRole(Action.WRITE);
        return session.authorize(group)
                .thenCompose(_ -> session.resolve(KafkaAcl.READ, id))
                .thenCompose(session::queuedMessage)
                .thenCompose(
                        stored -> {
                            if (!clientId.isEmpty()
                                    && !clientId.equals(stored.message().uniqueKey())
                                    && !clientId.toLowerCase(Locale.ROOT)
                                            .endsWith(HexFormat.of().toHexDigits(id))) {
                                throw BrokerSession.noMessage(id);
                            }
                            int retries = stored.message().retries();
                            if (delayLevel < 0 || retries >= maxRetries) {
                                return deadLetter(group, stored);
                            }
                            return retry(group, stored, retryDelayMs(group, retries, delayLevel));
                        });
    }

    private long retryDelayMs(String group, int retries, int level) {
        List<Long> own = session.groupConfig(group).retryDelays().remotingMs();
        if (level == 0 && !own.isEmpty()) {
            return own.get(Math.min(retries, own.size() - 1));
        }
        return broker.settings()
                .delayLevels()
                .delayMs(level == 0 ? FIRST_RETRY_LEVEL + retries : level);
    }

    /// Delivers a copy of a message through the group's retry topic, with one more retry counted.
    public CompletableFuture<SendReceipt> retry(String group, StoredMessage stored, long delayMs) {
        Message copy = afterFailure(group, stored);
        return BrokerSession.counting(
                broker.metrics.retried,
                1,
                session.groupTopicFor(RocketMqNames.RETRY_PREFIX, group, List.of(copy))
                        .thenCompose(
                                topic ->
                                        broker.writer()
                                                .hold(
                                                        topic,
                                                        0,
                                                        copy,
                                                        Hold.delay(
                                                                delayMs,
                                                                Hold.tokenOf(copy.uniqueKey())))));
    }

    /// Stores a copy of a message in the group's dead letter topic, with one more retry counted.
    public CompletableFuture<SendReceipt> deadLetter(String group, StoredMessage stored) {
        return deadLetter(group, afterFailure(group, stored));
    }

    public CompletableFuture<SendReceipt> deadLetter(String group, Message message) {
        return BrokerSession.counting(
                broker.metrics.deadLettered,
                1,
                session.groupTopicFor(RocketMqNames.DEAD_LETTER_PREFIX, group, List.of(message))
                        .thenCompose(
                                topic ->
                                        broker.writer()
                                                .append(
                                                        topic,
                                                        0,
                                                        List.of(
                                                                message.with(
                                                                        Message.DELAY_LEVEL,
                                                                        null)))));
    }

    /// Counts the failure, in the message and in the stats.
    private Message afterFailure(String group, StoredMessage stored) {
        Message message = stored.message();
        if (message.property(Message.RETRY_TOPIC) == null
                || !stored.topic().equals(RocketMqNames.RETRY_PREFIX + group)) {
            message = message.with(Message.RETRY_TOPIC, stored.topic());
        }
        if (message.property(Message.ORIGIN_ID) == null) {
            message = message.with(Message.ORIGIN_ID, message.uniqueKey());
        }
        broker.rates()
                .onSendBack(
                        MessageRates.Flow.deliveries(
                                session.namespace().name(),
                                group,
                                message.properties().getOrDefault(Message.RETRY_TOPIC, "")));
        return message.withRetries(message.retries() + 1);
    }
}
