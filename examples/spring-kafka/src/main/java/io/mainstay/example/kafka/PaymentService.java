package io.mainstay.example.kafka;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.AfterRollbackProcessor;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;

/// Consumes orders in a consumer group, and produces an event for each paid order. Consuming and
/// producing share one transaction, so both happen or neither does, even after a crash. An order
/// that fails three times goes to a dead letter topic.
@Component
@Profile("payment")
class PaymentService {
    static final String POISON = "order-poison";

    private static final long PAUSE_MS = 50;
    private static final long TRIES_AGAIN = 2;

    private final KafkaTemplate<String, String> kafka;

    PaymentService(KafkaTemplate<String, String> kafka) {
        this.kafka = kafka;
    }

    @EventListener(ApplicationReadyEvent.class)
    public void ready() {
        System.out.println("ready");
    }

    @KafkaListener(topics = OrdersApplication.ORDERS, groupId = "payment", concurrency = "2")
    public void pay(ConsumerRecord<String, String> order) {
        if (order.value().equals(POISON)) {
            System.out.println("failed " + order.value());
            throw new IllegalStateException("no such account");
        }
        kafka.send(OrdersApplication.PAID, order.key(), order.value());
        System.out.println("paid " + order.value());
    }

    @KafkaListener(topics = OrdersApplication.DEAD, groupId = "undertaker")
    public void bury(ConsumerRecord<String, String> order) {
        System.out.println("dead " + order.value());
    }

    @Configuration
    @Profile("payment")
    static class Failures {

        /// Spring Boot applies this bean to the listener containers.
        @Bean
        AfterRollbackProcessor<Object, Object> failures(KafkaTemplate<String, String> kafka) {
            DeadLetterPublishingRecoverer grave =
                    new DeadLetterPublishingRecoverer(
                            kafka,
                            (order, failure) ->
                                    new TopicPartition(OrdersApplication.DEAD, order.partition()));
            return new DefaultAfterRollbackProcessor<>(
                    (order, failure) -> grave.accept(order, failure),
                    new FixedBackOff(PAUSE_MS, TRIES_AGAIN),
                    kafka,
                    true);
        }
    }
}
