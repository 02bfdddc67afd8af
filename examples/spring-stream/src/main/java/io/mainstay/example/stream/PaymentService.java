package io.mainstay.example.stream;

import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.messaging.handler.annotation.Header;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// Consumes orders, competing with other instances, and forwards paid orders to shipping, which is
/// partitioned by customer. Prints one line per action.
@Configuration
@Profile("payment")
class PaymentService {
    private final ConcurrentMap<String, Integer> tries = new ConcurrentHashMap<>();

    @EventListener(ApplicationReadyEvent.class)
    public void ready() {
        System.out.println("ready");
    }

    @Bean
    Function<Order, Order> pay() {
        return order -> {
            if (tries.merge(order.id(), 1, Integer::sum) <= order.failures()) {
                System.out.println("failed " + order.id());
                throw new IllegalStateException("no money");
            }
            System.out.println("paid " + order.id());
            return order;
        };
    }

    /// Each partition has exactly one consuming instance.
    @Bean
    Consumer<Order> ship() {
        return order -> System.out.println("shipped " + order.id() + " " + order.customer());
    }

    /// Has no consumer group, so each instance receives every order.
    @Bean
    Consumer<Order> audit() {
        return order -> System.out.println("audited " + order.id());
    }

    /// Consumes the orders whose retries are exhausted. The binder's dead letter queue is read like
    /// any other queue.
    @RabbitListener(queues = "${orders.dead-letters}")
    public void bury(byte[] order, @Header("x-original-exchange") String exchange) {
        System.out.println(
                "dead " + new String(order, StandardCharsets.UTF_8) + " from " + exchange);
    }
}
