package io.mainstay.bench.everyday;

import org.HdrHistogram.Histogram;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs workloads at the same time, with a thread for each client and operation.
final class MixedLoad implements AutoCloseable {
    private final Latencies latencies = new Latencies();
    private final List<Workload> workloads = new ArrayList<>();
    private final List<PacedClient> clients = new ArrayList<>();

    private interface Phase {
        void run(PacedClient client) throws IOException;
    }

    void connect(WorkloadKind kind, List<Integer> ports) throws Exception {
        workloads.add(kind.connect(ports, latencies));
        for (Workload.Operation operation : workloads.getLast().operations()) {
            for (int client = 0; client < Workload.CLIENTS; client++) {
                clients.add(new PacedClient(operation, client, latencies));
            }
        }
    }

    void warmUp(int requests) throws Exception {
        runAll(client -> client.warmUp(requests));
    }

    /// Returns the latencies by operation.
    Map<String, Histogram> run(int seconds) throws Exception {
        latencies.drain();
        runAll(client -> client.run(seconds));
        return latencies.drain();
    }

    private void runAll(Phase phase) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> results = new ArrayList<>();
            for (PacedClient client : clients) {
                results.add(
                        threads.submit(
                                () -> {
                                    phase.run(client);
                                    return client;
                                }));
            }
            for (Future<?> result : results) {
                result.get();
            }
        }
    }

    void verify() throws Exception {
        for (Workload workload : workloads) {
            workload.verify();
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (Workload workload : workloads) {
            workload.close();
        }
    }
}
