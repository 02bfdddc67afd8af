package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;

/// One node with a heap of 4 GiB holds a million Eureka instances, also after a crash.
@Timeout(1_800)
@LongTest
@Tag("registry-large")
class MillionInstancesTest {
    private static final int INSTANCES = 1_000_000;
    private static final int SERVICES = 1_000;
    private static final int CONNECTIONS = 500;

    /// The fields that a Spring application sends.
    private static final String INSTANCE =
            """
            {"instance":{"instanceId":"@id","hostName":"host-@id","app":"@app","ipAddr":"127.0.0.1",\
            "status":"UP","port":{"$":8080,"@enabled":"true"},"securePort":{"$":443,"@enabled":"false"},\
            "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"},\
            "leaseInfo":{"renewalIntervalInSecs":30,"durationInSecs":3600},\
            "metadata":{"management.port":"8080","version":"1.4.2","zone":"a"},\
            "homePageUrl":"http://host-@id:8080/","statusPageUrl":"http://host-@id:8080/actuator/info",\
            "healthCheckUrl":"http://host-@id:8080/actuator/health","vipAddress":"@app","secureVipAddress":"@app"}}""";

    @Test
    void allInstancesSurviveSnapshotsAndARestart(@TempDir Path directory) throws Exception {
        try (NodeProcess node =
                NodeProcess.start(
                        JavaProcess.sameJava(),
                        List.of("-Xms4g", "-Xmx4g", "-XX:+ExitOnOutOfMemoryError"),
                        JavaProcess.sameClasspath(),
                        directory,
                        "registry.max-instances=" + INSTANCES)) {
            sendAll(node, "registrations", MillionInstancesTest::registration, 204);
            long snapshotBytes =
                    Conditions.awaitValue(
                            "large snapshots",
                            Duration.ofMinutes(2),
                            () -> {
                                long bytes = bytesIn(directory.resolve("data/snapshots"));
                                return bytes > 150L * INSTANCES ? bytes : null;
                            });
            System.out.printf("snapshots: %d MiB%n", snapshotBytes >> 20);

            node.kill();
            System.out.printf("restart: %d s%n", node.restart().toSeconds());

            sendAll(node, "heartbeats", i -> request("PUT", "/" + service(i) + "/i" + i, ""), 200);
            send(node, List.of(request("GET", "/" + service(0), "")).iterator(), 200);
            assertThat(fetchAll(node)).isEqualTo(INSTANCES);
            send(node, List.of(request("GET", "/delta", "")).iterator(), 200);
            System.out.printf("live heap: %d MiB%n", liveHeapBytes(node) >> 20);
            assertThat(node.process().log()).doesNotContain("OutOfMemory", "Memory is low");
        }
    }

    private static String service(int instance) {
        return "SERVICE-" + instance % SERVICES;
    }

    private static String registration(int i) {
        return request(
                "POST",
                "/" + service(i),
                INSTANCE.replace("@id", "i" + i).replace("@app", service(i)));
    }

    private static String request(String method, String path, String body) {
        return method
                + " /eureka/apps"
                + path
                + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body;
    }

    private static void sendAll(
            NodeProcess node, String name, IntFunction<String> request, int status)
            throws Exception {
        long start = System.nanoTime();
        List<Callable<Void>> senders = new ArrayList<>();
        for (int first = 0; first < CONNECTIONS; first++) {
            var requests =
                    IntStream.iterate(first, i -> i < INSTANCES, i -> i + CONNECTIONS)
                            .mapToObj(request);
            senders.add(
                    () -> {
                        send(node, requests.iterator(), status);
                        return null;
                    });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var sender : threads.invokeAll(senders)) {
                sender.get();
            }
        }
        System.out.printf(
                "%s: %d s%n", name, Duration.ofNanos(System.nanoTime() - start).toSeconds());
    }

    /// Sends the requests on one connection. Only the last response may have a body.
    private static void send(NodeProcess node, Iterator<String> requests, int status)
            throws IOException {
        try (Socket socket = new Socket("127.0.0.1", URI.create(node.eurekaUrl()).getPort())) {
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            while (requests.hasNext()) {
                socket.getOutputStream().write(requests.next().getBytes(UTF_8));
                String line = in.readLine();
                assertThat(line).startsWith("HTTP/1.1 " + status);
                while (!line.isEmpty()) {
                    line = in.readLine();
                }
            }
        }
    }

    /// Returns the number of instances in a full fetch.
    private static long fetchAll(NodeProcess node) throws IOException {
        URLConnection fetch = URI.create(node.eurekaUrl() + "apps").toURL().openConnection();
        fetch.setRequestProperty("Accept", "application/xml");
        fetch.setRequestProperty("Accept-Encoding", "gzip");
        try (var in =
                new BufferedReader(
                        new InputStreamReader(
                                new GZIPInputStream(fetch.getInputStream()), UTF_8))) {
            return in.lines().filter(line -> line.contains("<instanceId>")).count();
        }
    }

    private static long bytesIn(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    private static long liveHeapBytes(NodeProcess node) throws IOException {
        Process jcmd =
                new ProcessBuilder(
                                JavaProcess.sameJava().resolveSibling("jcmd").toString(),
                                "" + node.process().pid(),
                                "GC.class_histogram")
                        .start();
        String histogram = new String(jcmd.getInputStream().readAllBytes(), UTF_8).strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
}
