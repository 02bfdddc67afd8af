package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.keyspace.service.CheckedClients;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Runs [CheckedClients] on some connections to each node.
public final class RedisWorkload implements CheckedLoad {

    private static final int PROGRESS = 10;
    private static final List<String> KINDS = List.of("appends", "reads", "sales", "locks", "jobs");

    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final CheckedClients clients = new CheckedClients(violations::add);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<Void>> runs = new ArrayList<>();
    private final List<NodeProcess> nodes;
    private final int clientsPerNode;
    private volatile boolean isStopped;

    private record Request(List<List<String>> commands, Consumer<List<Object>> done) {}

    public RedisWorkload(List<NodeProcess> nodes, int clientsPerNode) {
        this.nodes = nodes;
        this.clientsPerNode = clientsPerNode;
    }

    @Override
    public void start(Duration interval) {
        for (NodeProcess node : nodes) {
            for (int i = 0; i < clientsPerNode; i++) {
                runs.add(CompletableFuture.runAsync(() -> run(node, interval), threads));
            }
        }
    }

    private void run(NodeProcess node, Duration interval) {
        Random random = new Random();
        while (!isStopped) {
            try (RedisProbe probe = new RedisProbe(RedisProbe.addressOf(node))) {
                while (!isStopped && !probe.isBroken()) {
                    step(probe, random);
                    LockSupport.parkNanos(
                            TimeUnit.MILLISECONDS.toNanos(
                                    probe.isBroken() ? 200 : interval.toMillis()));
                }
            }
        }
    }

    private void step(RedisProbe probe, Random random) {
        Queue<Request> requests = new ArrayDeque<>();
        clients.step((commands, done) -> requests.add(new Request(commands, done)), random);
        for (Request next = requests.poll(); next != null; next = requests.poll()) {
            List<Object> replies = probe.pipeline(next.commands);
            synchronized (clients) {
                next.done.accept(replies);
            }
        }
    }

    /// Waits until each kind of operation has succeeded some more times.
    void awaitProgress() {
        Map<String, Integer> before = clients.counts();
        for (String kind : KINDS) {
            Conditions.await(
                    "more " + kind,
                    Workload.DEADLINE,
                    () ->
                            clients.counts().getOrDefault(kind, 0)
                                    >= before.getOrDefault(kind, 0) + PROGRESS);
        }
        assertThat(violations).isEmpty();
    }

    @Override
    public Map<String, Long> progress() {
        Map<String, Integer> counts = clients.counts();
        return KINDS.stream()
                .collect(
                        Collectors.toMap(
                                kind -> kind, kind -> (long) counts.getOrDefault(kind, 0)));
    }

    @Override
    public void stop() {
        close();
        runs.forEach(CompletableFuture::join);
    }

    @Override
    public void verify() {
        for (NodeProcess node : nodes) {
            clients.verify(
                    Conditions.awaitValue(
                            "the final list",
                            Workload.DEADLINE,
                            () ->
                                    RedisProbe.call(node, "LRANGE b 0 -1") instanceof List<?> list
                                            ? list
                                            : null));
            assertThat(node.process().log()).doesNotContain("differs from the others");
        }
        assertThat(violations).isEmpty();
    }

    @Override
    public void close() {
        isStopped = true;
        threads.close();
    }
}
