package io.mainstay.example.seata;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Places `--orders=N` orders, numbered from `--first=N`, on `--threads=N` threads, and prints one
/// line for each. It then prints `that was all`, and keeps handling the second phase of
/// transactions until standard input is closed.
@SpringBootApplication
public class SeataOrders {

    private static final long PAUSE_NANOS = 500_000_000;

    public static void main(String[] args) {
        System.exit(SpringApplication.exit(SpringApplication.run(SeataOrders.class, args)));
    }

    @Bean
    CommandLineRunner work(
            Orders orders,
            @Value("${first:0}") int first,
            @Value("${orders}") int count,
            @Value("${threads}") int threads) {
        return ignored -> {
            AtomicInteger next = new AtomicInteger(first);
            ExecutorService clerks = Executors.newFixedThreadPool(threads);
            for (int i = 0; i < threads; i++) {
                clerks.execute(
                        () -> {
                            for (int order = next.getAndIncrement();
                                    order < first + count;
                                    order = next.getAndIncrement()) {
                                System.out.println("order " + order + " " + take(orders, order));
                            }
                        });
            }
            clerks.shutdown();
            clerks.awaitTermination(1, TimeUnit.HOURS);
            System.out.println("that was all");
            while (System.in.read() >= 0) {
                // Discard the input.
            }
        };
    }

    private static String take(Orders orders, int order) {
        try {
            orders.take(order);
            return "taken";
        } catch (IllegalStateException refused) {
            return "refused";
        } catch (RuntimeException failed) {
            // The Seata server may be temporarily down.
            LockSupport.parkNanos(PAUSE_NANOS);
            return "failed: " + failed;
        }
    }
}
