package io.mainstay.bench.redis;

import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.process.ServerProcess;
import io.mainstay.bench.registry.MainstayBenchCluster;
import io.mainstay.bench.registry.ProcessUsage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Measures the CPU time and the thread wake-ups of idle servers, and of clients that wait for each
/// response: on Valkey, on one node, and on three nodes together.
final class WaitingClientScenario {
    private static final String SET = "SET key value";
    private static final String GET = "GET key";
    private static final int IDLE_SECONDS = 10;

    /// A single client sends this fraction of a round's requests.
    private static final int SINGLE_DIVISOR = 10;

    private record Target(String name, int port, List<Long> pids) {
        Usage usage() throws IOException {
            double seconds = 0;
            long wakeUps = 0;
            for (long pid : pids) {
                seconds += ProcessUsage.cpuSecondsWithoutJit(pid);
                wakeUps += ProcessUsage.voluntarySwitches(pid);
            }
            return new Usage(seconds, wakeUps);
        }
    }

    private record Usage(double cpuSeconds, long wakeUps) {}

    private final RedisLoad load;
    private final List<Target> targets;
    private final RoundMedians cpu = new RoundMedians();
    private final RoundMedians wakeUps = new RoundMedians();

    WaitingClientScenario(
            RedisLoad load, ServerProcess valkey, ServerProcess node, MainstayBenchCluster cluster)
            throws IOException, InterruptedException {
        this.load = load;
        load.run(cluster.port(0, "redis"), "-c 1 -n 1", List.of(SET.split(" ")));
        int leader = keyspaceLeader(cluster);
        this.targets =
                List.of(
                        new Target(valkey.name(), valkey.port(), List.of(valkey.process().pid())),
                        new Target("one node", node.port(), List.of(node.process().pid())),
                        new Target(
                                "three nodes",
                                cluster.port(leader, "redis"),
                                List.of(cluster.pid(0), cluster.pid(1), cluster.pid(2))));
    }

    /// Waits until the leaders are balanced, and returns the node that leads the keys.
    static int keyspaceLeader(MainstayBenchCluster cluster)
            throws IOException, InterruptedException {
        cluster.awaitBalanced();
        int leader = 0;
        while (cluster.metric(leader, "mainstay_group_leader{group=\"keyspace\"}") == 0) {
            leader++;
        }
        return leader;
    }

    void run(int rounds, int requests) throws IOException, InterruptedException {
        System.out.println("warm-up");
        for (Target target : targets.subList(1, targets.size())) {
            send(target, SET, 50, requests);
            send(target, GET, 1, requests);
            send(target, SET, 1, requests);
        }
        int few = Math.ceilDiv(requests, SINGLE_DIVISOR);
        for (int round = 1; round <= rounds; round++) {
            System.out.println("round " + round);
            measure("one client's SET", SET, 1, few);
            measure("one client's GET", GET, 1, 2 * few);
            measure("50 clients' SET", SET, 50, requests);
            measureIdle();
        }
        cpu.print("CPU-microseconds, without the JIT compiler");
        wakeUps.print("thread wake-ups");
    }

    private void send(Target target, String command, int clients, int count)
            throws IOException, InterruptedException {
        load.run(target.port, "-c %d -n %d".formatted(clients, count), List.of(command.split(" ")));
    }

    private void measure(String name, String command, int clients, int count)
            throws IOException, InterruptedException {
        for (Target target : targets) {
            Usage before = target.usage();
            send(target, command, clients, count);
            record(name, target, before, count);
        }
    }

    private void measureIdle() throws IOException, InterruptedException {
        List<Usage> before = new ArrayList<>();
        for (Target target : targets) {
            before.add(target.usage());
        }
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        for (int i = 0; i < targets.size(); i++) {
            record("an idle second", targets.get(i), before.get(i), IDLE_SECONDS);
        }
    }

    private void record(String name, Target target, Usage before, int count) throws IOException {
        Usage after = target.usage();
        cpu.add(name, target.name, (after.cpuSeconds - before.cpuSeconds) * 1e6 / count);
        wakeUps.add(name, target.name, (double) (after.wakeUps - before.wakeUps) / count);
    }
}
