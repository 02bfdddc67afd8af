package io.mainstay.bench.coordination;

import io.mainstay.bench.process.ServerProcess;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Measures lock handovers per second among clients that acquire one lock with Curator's recipe and
/// release it immediately.
///
/// @param contenders the client counts to measure; each client has its own connection
record LockContentionScenario(List<Integer> contenders, int seconds, int rounds) {

    private static final String PATH = "/lock";

    void run(List<ServerProcess> servers) throws Exception {
        System.out.printf("%nlock contention with Curator's recipe%n");
        System.out.printf("%-9s %10s %9s %12s%n", "server", "contenders", "locks/s", "CPU us/lock");
        for (int count : contenders) {
            for (int round = 0; round < rounds; round++) {
                for (ServerProcess server : servers) {
                    run(server, count);
                }
            }
        }
    }

    private void run(ServerProcess server, int count) throws Exception {
        List<CuratorFramework> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
            for (int i = 0; i < count; i++) {
                CuratorFramework client =
                        CuratorFrameworkFactory.newClient(
                                "127.0.0.1:" + server.port(), new RetryOneTime(100));
                client.start();
                client.blockUntilConnected();
                clients.add(client);
            }
            double before = server.cpuSeconds();
            long end = System.nanoTime() + seconds * 1_000_000_000L;
            List<Callable<Integer>> tasks = new ArrayList<>();
            for (CuratorFramework client : clients) {
                tasks.add(() -> acquireRepeatedly(new InterProcessMutex(client, PATH), end));
            }
            int acquisitions = 0;
            for (Future<Integer> future : threads.invokeAll(tasks)) {
                acquisitions += future.get();
            }
            System.out.printf(
                    "%-9s %10d %,9d %12.1f%n",
                    server.name(),
                    count,
                    acquisitions / seconds,
                    (server.cpuSeconds() - before) * 1e6 / acquisitions);
        } finally {
            clients.forEach(CuratorFramework::close);
        }
    }

    private static int acquireRepeatedly(InterProcessMutex lock, long end) throws Exception {
        int acquisitions = 0;
        while (System.nanoTime() < end) {
            lock.acquire();
            lock.release();
            acquisitions++;
        }
        return acquisitions;
    }
}
