package io.mainstay.sale;

import org.springframework.amqp.AmqpException;
import org.springframework.amqp.core.Binding;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.CustomExchange;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationEventPublisher;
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
@ConditionalOnProperty(name = "sale.orders", havingValue = "amqp")
class AmqpOrderQueue implements OrderQueue {

    static final String WISHES = "sale.wishes";
    static final String UNPAID = "sale.unpaid";

    private static final long ONE_TRY_MS = 5_000;

    private final RabbitTemplate rabbit;
    private final Terms terms;
    private final ApplicationEventPublisher events;

    AmqpOrderQueue(RabbitTemplate rabbit, Terms terms, ApplicationEventPublisher events) {
        this.events = events;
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

    @RabbitListener(queues = WISHES)
    void onSubmitted(String order) {
        events.publishEvent(new Submitted(order));
    }

    @RabbitListener(queues = UNPAID)
    void onDue(String order) {
        events.publishEvent(new Due(order));
    }

    @Override
    public boolean submit(String order) throws InterruptedException {
        return sent("", WISHES, order, 0);
    }

    @Override
    public void remind(String order) throws InterruptedException {
        if (!sent(UNPAID, "", order, terms.payWithinMs())) {
            throw new IllegalStateException("nobody has confirmed " + order);
        }
    }

    private boolean sent(String exchange, String key, String order, long delayMs)
            throws InterruptedException {
        return Retry.untilTrue(() -> confirmed(exchange, key, order, delayMs));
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
