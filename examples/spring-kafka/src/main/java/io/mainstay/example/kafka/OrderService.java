package io.mainstay.example.kafka;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Produces orders, including one that cannot be paid, prints the progress, and exits. The producer
/// is idempotent, so each record is stored once despite retries.
@Component
@Profile("order")
class OrderService implements ApplicationRunner {
    private static final int AT_ONCE = 10;

    private final KafkaTemplate<String, String> kafka;
    private final int count;
    private final long pauseMs;

    OrderService(
            KafkaTemplate<String, String> kafka,
            @Value("${orders.count}") int count,
            @Value("${orders.pause-ms}") long pauseMs) {
        this.kafka = kafka;
        this.count = count;
        this.pauseMs = pauseMs;
    }

    @Override
    public void run(ApplicationArguments arguments) throws Exception {
        kafka.send(OrdersApplication.ORDERS, "poison", PaymentService.POISON).get();
        for (int from = 1; from <= count; from += AT_ONCE) {
            List<CompletableFuture<?>> sent = new ArrayList<>();
            int last = Math.min(count, from + AT_ONCE - 1);
            for (int i = from; i <= last; i++) {
                sent.add(kafka.send(OrdersApplication.ORDERS, "customer-" + i % 7, "order-" + i));
            }
            for (CompletableFuture<?> one : sent) {
                one.get();
            }
            System.out.println("stored " + last);
            Thread.sleep(pauseMs);
        }
    }
}
