package io.mainstay.bench.coordination;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/// A closed-loop znode load: each client repeatedly sends a window of requests for a fixed time.
///
/// @param operation `create`, `set` or `get`
/// @param window in-flight requests per client
/// @param bytes the data size of each znode
record ZnodeLoad(String operation, int clients, int window, int seconds, int bytes) {

    static final int DEFAULT_BYTES = 100;

    private static final AtomicLong ROOT_COUNTER = new AtomicLong();
    private static final int MAX_SAMPLES = 4_000_000;
    private static final int DELETE_WINDOW = 256;

    ZnodeLoad(String operation, int clients, int window, int seconds) {
        this(operation, clients, window, seconds, DEFAULT_BYTES);
    }

    /// @param micros the latencies of the last requests of each client, sorted
    /// @param created the number of znodes that each client has created, by their parent
    record Result(long requests, double seconds, long[] micros, Map<String, Long> created) {

        /// Deletes the created znodes, which would fill a server's heap after a few runs.
        void cleanUp(int port) throws IOException {
            try (RawZooKeeperClient session = new RawZooKeeperClient(port)) {
                for (Map.Entry<String, Long> parent : created.entrySet()) {
                    deleteChildren(session, parent.getKey(), parent.getValue());
                }
            }
        }

        long percentile(double fraction) {
            return micros.length == 0 ? 0 : micros[(int) (fraction * (micros.length - 1))];
        }
    }

    private record ClientResult(String path, long requests, long[] micros) {}

    /// Runs the load a second at a time, so that its znodes do not accumulate.
    void warmUp(int port) throws Exception {
        for (int i = 0; i < seconds; i++) {
            new ZnodeLoad(operation, clients, window, 1, bytes).run(port).cleanUp(port);
        }
    }

    Result run(int port) throws Exception {
        String root = "/bench" + ROOT_COUNTER.incrementAndGet();
        try (RawZooKeeperClient setup = new RawZooKeeperClient(port)) {
            setup.create(root, new byte[0]);
            setup.flush();
            setup.readResponse();
        }
        List<Callable<ClientResult>> tasks = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            String clientPath = root + "/c" + i;
            tasks.add(() -> runClient(port, clientPath));
        }
        long startNanos = System.nanoTime();
        try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
            List<long[]> times = new ArrayList<>();
            Map<String, Long> created = new HashMap<>();
            long requests = 0;
            for (Future<ClientResult> future : threads.invokeAll(tasks)) {
                ClientResult client = future.get();
                times.add(client.micros());
                requests += client.requests();
                if (operation.equals("create")) {
                    created.put(client.path(), client.requests());
                }
            }
            double elapsedSeconds = (System.nanoTime() - startNanos) / 1e9;
            long[] micros = times.stream().flatMapToLong(Arrays::stream).sorted().toArray();
            return new Result(requests, elapsedSeconds, micros, created);
        }
    }

    private ClientResult runClient(int port, String clientPath) throws IOException {
        byte[] data = new byte[bytes];
        long[] micros = new long[MAX_SAMPLES / clients];
        int count = 0;
        try (RawZooKeeperClient session = new RawZooKeeperClient(port)) {
            session.create(clientPath, data);
            session.flush();
            session.readResponse();
            long end = System.nanoTime() + seconds * 1_000_000_000L;
            for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
                for (int i = 0; i < window; i++) {
                    addRequest(session, clientPath, data, count + i);
                }
                session.flush();
                for (int i = 0; i < window; i++) {
                    session.readResponse();
                    micros[count++ % micros.length] = (System.nanoTime() - now) / 1_000;
                }
            }
        }
        return new ClientResult(
                clientPath, count, Arrays.copyOf(micros, Math.min(count, micros.length)));
    }

    private static void deleteChildren(RawZooKeeperClient session, String parent, long count)
            throws IOException {
        for (long first = 0; first < count; first += DELETE_WINDOW) {
            long end = Math.min(count, first + DELETE_WINDOW);
            for (long i = first; i < end; i++) {
                session.delete(parent + "/" + i);
            }
            session.flush();
            for (long i = first; i < end; i++) {
                session.readResponse();
            }
        }
    }

    private void addRequest(RawZooKeeperClient session, String clientPath, byte[] data, int number)
            throws IOException {
        switch (operation) {
            case "create" -> session.create(clientPath + "/" + number, data);
            case "set" -> session.set(clientPath, data);
            default -> session.get(clientPath);
        }
    }
}
