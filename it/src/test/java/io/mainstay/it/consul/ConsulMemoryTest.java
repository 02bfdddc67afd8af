package io.mainstay.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

@LongTest
class ConsulMemoryTest {
    private static final int BATCH = 64;
    private static final int WATCHERS = 1_200;

    @Test
    void fullRegistryAndSlowReadersFitASmallHeap(@TempDir Path directory) throws Exception {
        try (NodeProcess node =
                NodeProcess.start(
                        JavaProcess.sameJava(),
                        List.of("-Xmx256m"),
                        directory,
                        ConsulClient.ENABLED)) {
            ConsulClient consul = new ConsulClient(node);
            consul.put("kv/large", "x".repeat(500_000));
            int registered = fillRegistry(consul);
            for (String listing :
                    List.of("agent/services", "agent/checks", "health/state/passing")) {
                assertThat(consul.get(listing).json().size()).isGreaterThanOrEqualTo(registered);
            }

            List<Socket> readers = new ArrayList<>();
            try {
                for (String query : List.of("kv/large", "health/state/any")) {
                    String request =
                            "GET /v1/%s?index=%d HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                    .formatted(query, consul.get(query).index());
                    for (int i = 0; i < WATCHERS / 2; i++) {
                        readers.add(new Socket("127.0.0.1", consul.port()));
                        readers.getLast().getOutputStream().write(request.getBytes(UTF_8));
                    }
                }
                ConsulClient.awaitHeld(node, WATCHERS);
                consul.put("kv/large", "y".repeat(500_000));
                consul.put("agent/check/fail/service:i0?note=" + "n".repeat(4_000), "");
                ConsulClient.awaitHeld(node, 0);
                assertThat(consul.get("health/state/critical").json()).hasSize(1);
            } finally {
                for (Socket reader : readers) {
                    reader.close();
                }
            }
            assertThat(node.process().log()).doesNotContain("OutOfMemory", "ERROR");
        }
    }

    private static int fillRegistry(ConsulClient consul) {
        for (int count = 0; ; count += BATCH) {
            var replies =
                    IntStream.range(count, count + BATCH)
                            .mapToObj(
                                    i ->
                                            consul.send(
                                                    "PUT",
                                                    "agent/service/register",
                                                    "{'Name':'s%d','ID':'i%d','Tags':['a'],'Check':{'TTL':'1h','Status':'passing'}}"
                                                            .formatted(i % 100, i)))
                            .toList();
            List<Integer> statuses = replies.stream().map(reply -> reply.join().status()).toList();
            assertThat(statuses).isSubsetOf(200, 429);
            if (statuses.contains(429)) {
                return count;
            }
        }
    }
}
