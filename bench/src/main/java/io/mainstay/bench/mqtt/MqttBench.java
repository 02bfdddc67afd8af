package io.mainstay.bench.mqtt;

import io.mainstay.bench.process.ServerProcess;
import io.mainstay.bench.registry.ProcessUsage;
import io.mainstay.testkit.RawMqttClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Measures the heap of idle connections, and the CPU time of messages.
@Command(
        name = "mqtt",
        description =
                "Measure the heap of idle MQTT connections, and the CPU time of a message at each QoS.",
        mixinStandardHelpOptions = true)
public final class MqttBench implements Callable<Integer> {
    private static final int THREADS = 100;
    private static final int PAIRS = 8;
    private static final int WINDOW = 100;
    private static final String PAYLOAD = "x".repeat(100);

    private interface Task {
        void run(int index) throws IOException;
    }

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--connections", description = "Idle connections (default: ${DEFAULT-VALUE})")
    private int connections = 10_000;

    @Option(
            names = "--messages",
            description =
                    "Messages at each QoS, after as many for warm-up (default: ${DEFAULT-VALUE})")
    private int messages = 200_000;

    @Override
    public Integer call() throws Exception {
        if (connections < 1 || messages < PAIRS * WINDOW) {
            System.err.println(
                    "--connections must be at least 1, and --messages at least " + PAIRS * WINDOW);
            return 2;
        }
        try (ServerProcess node =
                ServerProcess.startNode(
                        java,
                        serverClasspath,
                        Files.createTempDirectory("mainstay-bench"),
                        "mqtt",
                        "mqtt-ws.enabled=false")) {
            // Loads the classes and creates the shared buffers.
            exchange(node, 0, WINDOW);
            exchange(node, 1, WINDOW);
            measureHeap(node);
        }
        try (ServerProcess node =
                ServerProcess.startNode(
                        java,
                        serverClasspath,
                        Files.createTempDirectory("mainstay-bench"),
                        "mqtt",
                        "mqtt-ws.enabled=false")) {
            for (int qos = 0; qos <= 2; qos++) {
                measureMessages(node, qos);
            }
        }
        return 0;
    }

    private void measureHeap(ServerProcess node) throws Exception {
        RawMqttClient[] clients = new RawMqttClient[connections];
        Map<String, Task> steps = new LinkedHashMap<>();
        steps.put("connected", i -> clients[i] = connect(node, "device-" + i));
        steps.put(
                "subscribed to one common topic at QoS 0",
                i -> expect(clients[i].subscribe("all", 0), "SUBACK 00"));
        steps.put(
                "and to an own topic at QoS 0",
                i -> expect(clients[i].subscribe("device/" + i, 0), "SUBACK 00"));
        steps.put(
                "the own topic at QoS 1",
                i -> expect(clients[i].subscribe("device/" + i, 1), "SUBACK 01"));
        long before = ProcessUsage.liveObjectBytes(java, node.process().pid());
        for (var step : steps.entrySet()) {
            long start = System.nanoTime();
            runAll(connections, step.getValue());
            double seconds = (System.nanoTime() - start) / 1e9;
            System.out.printf(
                    "%s: %d bytes of heap per connection, %.1f s%n",
                    step.getKey(),
                    (ProcessUsage.liveObjectBytes(java, node.process().pid()) - before)
                            / connections,
                    seconds);
        }
        runAll(connections, i -> clients[i].close());
    }

    private void measureMessages(ServerProcess node, int qos) throws Exception {
        int each = messages / PAIRS / WINDOW * WINDOW;
        exchange(node, qos, each);
        double before = ProcessUsage.cpuSecondsWithoutJit(node.process().pid());
        long start = System.nanoTime();
        exchange(node, qos, each);
        System.out.printf(
                "QoS %d: %.0f messages/s, %.1f CPU-microseconds per message%n",
                qos,
                1e9 * each * PAIRS / (System.nanoTime() - start),
                (ProcessUsage.cpuSecondsWithoutJit(node.process().pid()) - before)
                        * 1e6
                        / each
                        / PAIRS);
    }

    private static void exchange(ServerProcess node, int qos, int each) throws Exception {
        runAll(
                PAIRS,
                pair -> {
                    try (var publisher = connect(node, "");
                            var subscriber = connect(node, "")) {
                        expect(subscriber.subscribe("pair/" + pair, qos), "SUBACK 0" + qos);
                        for (int sent = 0; sent < each; sent += WINDOW) {
                            for (int id = 1; id <= WINDOW; id++) {
                                publisher.sendPublish("pair/" + pair, PAYLOAD, qos << 1, id);
                            }
                            respond(publisher, qos, qos * WINDOW);
                            respond(subscriber, qos, Math.max(1, qos) * WINDOW);
                        }
                    }
                });
    }

    private static void respond(RawMqttClient client, int qos, int packets) throws IOException {
        for (int i = 0; i < packets; i++) {
            RawMqttClient.Packet packet = client.read();
            switch (packet.type()) {
                case RawMqttClient.PUBLISH -> {
                    if (qos > 0) {
                        client.ack(
                                qos == 1 ? RawMqttClient.PUBACK : RawMqttClient.PUBREC,
                                packet.id());
                    }
                }
                case RawMqttClient.PUBREC -> client.ack(RawMqttClient.PUBREL, packet.id());
                case RawMqttClient.PUBREL -> client.ack(RawMqttClient.PUBCOMP, packet.id());
                default -> expect(packet.text(), qos == 1 ? "PUBACK 00" : "PUBCOMP 00");
            }
        }
    }

    private static RawMqttClient connect(ServerProcess node, String clientId) throws IOException {
        RawMqttClient client = new RawMqttClient(node.port(), 5).keepAlive(3_600);
        expect(client.connect(clientId, true).text(), "CONNACK 0000");
        return client;
    }

    private static void expect(String actual, String expected) throws IOException {
        if (!actual.equals(expected)) {
            throw new IOException("Expected " + expected + ", but got " + actual);
        }
    }

    private static void runAll(int count, Task task) throws Exception {
        try (ExecutorService pool = Executors.newFixedThreadPool(THREADS)) {
            for (Future<Integer> result :
                    IntStream.range(0, count)
                            .mapToObj(
                                    i ->
                                            pool.submit(
                                                    () -> {
                                                        task.run(i);
                                                        return i;
                                                    }))
                            .toList()) {
                result.get();
            }
        }
    }
}
