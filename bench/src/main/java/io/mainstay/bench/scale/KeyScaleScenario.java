package io.mainstay.bench.scale;

import io.mainstay.bench.registry.MainstayBenchCluster;
import io.mainstay.bench.registry.ProcessUsage;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Stores Redis keys in a namespace with one shard for each node, and measures the fullest node's heap.
record KeyScaleScenario(String java, String serverClasspath, int keys) {
    private static final String SHARDS_PATH = "/api/v1/redis/shards";
    private static final int VALUE_BYTES = 32;
    private static final int PIPELINE_DEPTH = 1_000;
    private static final int MAX_WAIT_SECONDS = 300;
    private static final double MIB = 1 << 20;

    /// The maxima over the nodes, in bytes.
    private record Heap(double estimated, double measured) {}

    void run(List<Integer> sizes, Path workDirectory) throws IOException, InterruptedException {
        System.out.printf(
                "%d Redis keys with values of %d bytes, in one shard per node; logs: %s%n",
                keys, VALUE_BYTES, workDirectory);
        System.out.println("The fullest node, and its ratio to the first row.");
        System.out.printf("%5s %19s %23s%n", "nodes", "used_memory MiB", "live heap growth MiB");
        Heap baseline = null;
        for (int size : sizes) {
            Heap heap = measure(size, Files.createTempDirectory(workDirectory, size + "-nodes"));
            baseline = baseline == null ? heap : baseline;
            System.out.printf(
                    "%5d %12.1f (%.2f) %16.1f (%.2f)%n",
                    size,
                    heap.estimated / MIB,
                    heap.estimated / baseline.estimated,
                    heap.measured / MIB,
                    heap.measured / baseline.measured);
        }
    }

    private Heap measure(int size, Path directory) throws IOException, InterruptedException {
        try (var cluster =
                new MainstayBenchCluster(size, java, serverClasspath, directory, "redis.port=0")) {
            cluster.awaitBalanced();
            split(cluster, size);
            cluster.awaitBalanced();
            long[] before = new long[size];
            for (int node = 0; node < size; node++) {
                before[node] = ProcessUsage.liveObjectBytes(java, cluster.pid(node));
            }
            store(cluster.port(0, "redis"));
            Heap max = new Heap(0, 0);
            for (int node = 0; node < size; node++) {
                long growth = ProcessUsage.liveObjectBytes(java, cluster.pid(node)) - before[node];
                max =
                        new Heap(
                                Math.max(
                                        max.estimated,
                                        cluster.metric(node, "redis_memory_used_bytes")),
                                Math.max(max.measured, (double) growth));
            }
            long stored = cluster.numbers("/api/v1/redis", "keys").getFirst();
            if (stored != keys) {
                throw new IOException(
                        "The cluster has %d keys instead of %d".formatted(stored, keys));
            }
            return max;
        }
    }

    private static void split(MainstayBenchCluster cluster, int shards)
            throws IOException, InterruptedException {
        String layout = "";
        for (int second = 0; second < MAX_WAIT_SECONDS; second++) {
            cluster.callAdminApi("PUT", SHARDS_PATH, "{\"count\":" + shards + "}");
            layout = cluster.callAdminApi("GET", SHARDS_PATH, "");
            if (layout.contains("\"count\":" + shards + ",\"settled\":true")) {
                return;
            }
            TimeUnit.SECONDS.sleep(1);
        }
        throw new IOException("Timed out waiting for the shards: " + layout);
    }

    private void store(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                var in =
                        new BufferedReader(
                                new InputStreamReader(
                                        socket.getInputStream(), StandardCharsets.UTF_8))) {
            // The node then relays the slots of other masters.
            call(socket, in, List.of("READONLY"));
            String value = "v".repeat(VALUE_BYTES);
            for (int first = 0; first < keys; first += PIPELINE_DEPTH) {
                call(
                        socket,
                        in,
                        IntStream.range(first, Math.min(keys, first + PIPELINE_DEPTH))
                                .mapToObj(i -> "SET key:" + i + " " + value)
                                .toList());
            }
        }
    }

    private static void call(Socket socket, BufferedReader in, List<String> commands)
            throws IOException {
        socket.getOutputStream()
                .write((String.join("\r\n", commands) + "\r\n").getBytes(StandardCharsets.UTF_8));
        for (String command : commands) {
            String reply = in.readLine();
            if (!"+OK".equals(reply)) {
                throw new IOException(command + " failed: " + reply);
            }
        }
    }
}
