package io.mainstay.example.transactions;

import org.apache.seata.core.exception.TransactionException;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// Begins and commits global transactions of `--branches=N` branches on `--threads=N` threads,
/// first for `--warm-up=SECONDS` and then for `--seconds=SECONDS`.
///
/// Prints `begin` when the measurement starts, and then `end COUNT FAILED MEDIAN_US P99_US
/// CONFIRMED_BRANCHES`.
@SpringBootConfiguration
@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
// Seata does not scan beans created by `@Bean` methods.
@Import(NothingDone.class)
public class EmptyTransactions {

    private static final int TIMEOUT_MS = 60_000;

    public static void main(String[] args) {
        System.exit(SpringApplication.exit(SpringApplication.run(EmptyTransactions.class, args)));
    }

    @Bean
    CommandLineRunner load(
            Nothing nothing,
            @Value("${branches}") int branches,
            @Value("${threads}") int threads,
            @Value("${warm-up}") int warmUp,
            @Value("${seconds}") int seconds) {
        return ignored -> {
            run(nothing, branches, threads, warmUp);
            System.out.println("begin");
            long confirmedBefore = NothingDone.CONFIRMED.sum();
            Counts counts = run(nothing, branches, threads, seconds);
            Collections.sort(counts.micros);
            int size = counts.micros.size();
            System.out.printf(
                    "end %d %d %d %d %d%n",
                    size,
                    counts.failed,
                    size == 0 ? 0 : counts.micros.get(size / 2),
                    size == 0 ? 0 : counts.micros.get(size * 99 / 100),
                    NothingDone.CONFIRMED.sum() - confirmedBefore);
        };
    }

    /// The latency of each transaction, and the number of failures.
    private static final class Counts {
        private final List<Long> micros = new ArrayList<>();
        private long failed;
    }

    private static Counts run(Nothing nothing, int branches, int threads, int seconds)
            throws InterruptedException {
        AtomicBoolean over = new AtomicBoolean();
        Counts all = new Counts();
        List<Thread> running = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Thread thread = new Thread(() -> transact(nothing, branches, over, all));
            thread.start();
            running.add(thread);
        }
        Thread.sleep(seconds * 1_000L);
        over.set(true);
        for (Thread thread : running) {
            thread.join();
        }
        return all;
    }

    private static void transact(Nothing nothing, int branches, AtomicBoolean over, Counts all) {
        Counts own = new Counts();
        while (!over.get()) {
            long began = System.nanoTime();
            try {
                GlobalTransaction transaction = GlobalTransactionContext.createNew();
                transaction.begin(TIMEOUT_MS, "nothing");
                for (int i = 0; i < branches; i++) {
                    nothing.reserve(null);
                }
                transaction.commit();
                own.micros.add((System.nanoTime() - began) / 1_000);
            } catch (TransactionException | RuntimeException failed) {
                own.failed++;
            }
        }
        synchronized (all) {
            all.micros.addAll(own.micros);
            all.failed += own.failed;
        }
    }
}
