package io.mainstay.sale;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

import java.util.List;

/// Sends an order as a transactional message, whose local transaction opens the order. Every open
/// order therefore gets its payment deadline, a timer message, even if this process dies.
@Component
@ConditionalOnProperty(name = "spring.application.name", havingValue = "order")
@ConditionalOnProperty(name = "sale.orders", havingValue = "rocketmq")
class RocketMqOrderQueue
        implements OrderQueue, TransactionListener, SmartInitializingSingleton, AutoCloseable {

    private static final String SUBMITTED = "sale-orders";
    private static final String DUE = "sale-unpaid";

    /// The first send creates a topic, and the consumer finds it with its next route.
    private static final int ROUTE_REFRESH_MS = 2_000;

    private final TransactionMQProducer producer = new TransactionMQProducer("order-producer");
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("order");
    private final Terms terms;
    private final JdbcTemplate jdbc;
    private final ApplicationEventPublisher events;

    RocketMqOrderQueue(
            Terms terms,
            JdbcTemplate jdbc,
            ApplicationEventPublisher events,
            @Value("${sale.name-server}") String nameServer)
            throws MQClientException {
        this.terms = terms;
        this.jdbc = jdbc;
        this.events = events;
        consumer.setNamesrvAddr(nameServer);
        producer.setNamesrvAddr(nameServer);
        producer.setTransactionListener(this);
        producer.start();
    }

    /// Runs after the event listeners are registered, and before the web server starts.
    @Override
    public void afterSingletonsInstantiated() {
        try {
            startConsuming();
        } catch (MQClientException e) {
            throw new IllegalStateException("cannot start the consumer", e);
        }
    }

    private void startConsuming() throws MQClientException {
        consumer.setPollNameServerInterval(ROUTE_REFRESH_MS);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(SUBMITTED, "*");
        consumer.subscribe(DUE, "*");
        consumer.registerMessageListener(this::consume);
        consumer.start();
    }

    private ConsumeConcurrentlyStatus consume(
            List<MessageExt> messages, ConsumeConcurrentlyContext unusedContext) {
        for (MessageExt message : messages) {
            String order = orderOf(message);
            events.publishEvent(
                    message.getTopic().equals(DUE) ? new Due(order) : new Submitted(order));
        }
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    @Override
    public boolean submit(String order) throws InterruptedException {
        return Retry.untilTrue(() -> sendInTransaction(order));
    }

    private boolean sendInTransaction(String order) {
        try {
            return producer.sendMessageInTransaction(message(SUBMITTED, order), null)
                            .getLocalTransactionState()
                    == LocalTransactionState.COMMIT_MESSAGE;
        } catch (MQClientException | IllegalStateException unavailable) {
            return false;
        }
    }

    @Override
    public LocalTransactionState executeLocalTransaction(
            Message message, @Nullable Object argument) {
        OrderStates.open(jdbc, orderOf(message));
        return outcome(message);
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return outcome(message);
    }

    private LocalTransactionState outcome(Message message) {
        List<String> states =
                jdbc.queryForList(
                        "select state from orders where id = ?", String.class, orderOf(message));
        if (states.isEmpty()) {
            return LocalTransactionState.ROLLBACK_MESSAGE;
        }
        return states.contains("WISHED")
                ? LocalTransactionState.UNKNOW
                : LocalTransactionState.COMMIT_MESSAGE;
    }

    @Override
    public void remind(String order) throws InterruptedException {
        Message reminder = message(DUE, order);
        reminder.setDelayTimeMs(terms.payWithinMs());
        try {
            producer.send(reminder);
        } catch (MQClientException | RemotingException | MQBrokerException e) {
            throw new IllegalStateException("cannot schedule the deadline of " + order, e);
        }
    }

    private static Message message(String topic, String order) {
        Message message = new Message(topic, order.getBytes(UTF_8));
        message.setKeys(order);
        return message;
    }

    private static String orderOf(Message message) {
        return new String(message.getBody(), UTF_8);
    }

    @Override
    public void close() {
        consumer.shutdown();
        producer.shutdown();
    }
}
