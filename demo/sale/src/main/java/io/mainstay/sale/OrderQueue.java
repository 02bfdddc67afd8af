package io.mainstay.sale;

import org.springframework.amqp.AmqpException;
import org.springframework.amqp.core.Binding;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.CustomExchange;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Component;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The queues for new orders and for orders whose payment deadline has passed. Sending waits for
/// the publisher confirm; delivery is at least once.
@Component
@ConditionalOnProperty(name = "spring.application.name", havingValue = "order")
class OrderQueue {

    static final String WISHES = "sale.wishes";
    static final String UNPAID = "sale.unpaid";

    private static final long ONE_TRY_MS = 5_000;
    private static final long BETWEEN_TRIES_MS = 100;
    private static final int TRIES = 20;

    private final RabbitTemplate rabbit;
    private final Terms terms;

    OrderQueue(RabbitTemplate rabbit, Terms terms) {
        this.rabbit = rabbit;
        this.terms = terms;
    }

    @Bean
    static Declarables ways() {
        Queue unpaid = QueueBuilder.durable(UNPAID).build();
        CustomExchange later =
                new CustomExchange(
                        UNPAID,
                        "x-delayed-message",
                        true,
                        false,
                        Map.of("x-delayed-type", "direct"));
        Binding due = BindingBuilder.bind(unpaid).to(later).with("").noargs();
        return new Declarables(QueueBuilder.durable(WISHES).build(), unpaid, later, due);
    }

    /// @return whether the broker confirmed the order
    boolean wish(String order) throws InterruptedException {
        return sent("", WISHES, order, 0);
    }

    /// Schedules a check of the order for its payment deadline.
    void remind(String order) throws InterruptedException {
        if (!sent(UNPAID, "", order, terms.payWithinMs())) {
            throw new IllegalStateException("nobody has confirmed " + order);
        }
    }

    private boolean sent(String exchange, String key, String order, long delayMs)
            throws InterruptedException {
        for (int i = 0; i < TRIES; i++) {
            if (confirmed(exchange, key, order, delayMs)) {
                return true;
            }
            Thread.sleep(BETWEEN_TRIES_MS);
        }
        return false;
    }

    private boolean confirmed(String exchange, String key, String order, long delayMs)
            throws InterruptedException {
        CorrelationData said = new CorrelationData(order);
        try {
            rabbit.convertAndSend(
                    exchange,
                    key,
                    order,
                    message -> {
                        if (delayMs > 0) {
                            message.getMessageProperties().setDelayLong(delayMs);
                        }
                        return message;
                    },
                    said);
            return said.getFuture().get(ONE_TRY_MS, TimeUnit.MILLISECONDS).ack();
        } catch (AmqpException | ExecutionException | TimeoutException e) {
            return false;
        }
    }
}
