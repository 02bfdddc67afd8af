package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs the largest requests on a full keyspace with 256 MiB of heap. A log entry that exhausts the
/// heap would stop every node, and again at each restart.
@LongTest
class RedisHeapTest {
    private static final String FILL =
            "for i = 1, 4 do redis.call('APPEND', 'big', string.rep('v', 1e6)) end";
    private static final String WRITE =
            "for i = %d, %d do redis.call('SET', i, string.rep('w', 1e6)) end";
    private static final String BALLAST =
            "local t = {} for i = 1, %d do t[i] = string.rep('x', 1e5) end ";

    private static final List<String> SCRIPTS =
            List.of(
                    "while true do t[#t + 1] = {} end",
                    "redis.call('LCS', 'short', 'short', 'LEN')",
                    "redis.call('LCS', 'short', 'half', 'LEN')",
                    "return #redis.call('GET', 'big')",
                    "redis.call('BITOP', 'NOT', 'big', 'big')",
                    "while true do redis.call('PUBLISH', 'c', t[1]) end",
                    "redis.call('FLUSHALL') for i = 1, 1e4 do redis.call('SET', i, t[1]) end",
                    "for i = 1, 7000 do ARGV[i] = 'small' end redis.call('MGET', unpack(ARGV))",
                    "for i = 1, 1e5 do redis.call('SETBIT', 'big', i % 14000 * 32768, 1) end");

    @Test
    void nodeSurvivesAndRestarts(@TempDir Path home) throws IOException {
        try (NodeProcess node = start(home)) {
            try (var client = new RawRedisSocket(node.redisPort())) {
                client.call(
                        "SETRANGE small 20000 v", "SETRANGE short 4900 v", "SETRANGE half 2400 v");
                for (int i = 0; i < 15; i++) {
                    assertThat(client.call(eval(FILL))).isEqualTo("$-1");
                }
                for (String script : SCRIPTS) {
                    // Close to the script's memory limit on this heap, and on a large one.
                    assertThat(
                                    client.call(
                                            eval(BALLAST.formatted(275) + script),
                                            eval(BALLAST.formatted(550) + script),
                                            "PING"))
                            .as("%s", script)
                            .endsWith("+PONG");
                }
            }

            node.kill();
            node.restart();
            try (var client = new RawRedisSocket(node.redisPort())) {
                assertThat(client.call("STRLEN big")).isEqualTo(":60000000");
            }
        }
    }

    @Test
    void floodsOfMessagesCostAtMostTheSubscribers(@TempDir Path home) throws IOException {
        List<RawRedisSocket> subscribers = new ArrayList<>();
        try (NodeProcess node = start(home);
                var client = new RawRedisSocket(node.redisPort());
                var matcher = new RawRedisSocket(node.redisPort())) {
            matcher.call("PSUBSCRIBE *" + "a".repeat(200) + "b");
            assertThat(
                            client.call(
                                    eval(
                                            "for i = 1, 1000 do redis.call('PUBLISH', string.rep('a', 2e4), '') end")))
                    .isEqualTo("$-1");
            assertThat(matcher.read()).isEqualTo(RawRedisSocket.CLOSED);

            for (int i = 0; i < 400; i++) {
                subscribers.add(new RawRedisSocket(node.redisPort()));
                subscribers.getLast().call("SUBSCRIBE c");
            }
            assertThat(
                            client.call(
                                    eval("for i = 1, 1e5 do redis.call('PUBLISH', 'c', '') end"),
                                    "INCR n"))
                    .isEqualTo("$-1 | :1");
        } finally {
            for (RawRedisSocket subscriber : subscribers) {
                subscriber.close();
            }
        }
    }

    @Test
    void replayFitsTheHeapThatRanTheCommands(@TempDir Path home) throws IOException {
        String[] fill = {eval(WRITE.formatted(1, 45)), eval(WRITE.formatted(46, 60))};
        try (NodeProcess node = start(home)) {
            try (var client = new RawRedisSocket(node.redisPort())) {
                client.call(fill);
                for (int i = 0; i < 150; i++) {
                    client.call("INCR n");
                }
                client.call(fill);
                for (int i = 0; i < 2; i++) {
                    client.call(eval("return string.rep('x', 14e6)"));
                    client.call(eval("redis.call('PUBLISH', 'c', string.rep('x', 14e6))"));
                }
                assertThat(client.call(eval(BALLAST.formatted(270) + WRITE.formatted(1, 45))))
                        .isEqualTo("$-1");
            }

            node.kill();
            node.restart();
            try (var client = new RawRedisSocket(node.redisPort())) {
                assertThat(client.call("GET n")).isEqualTo("150");
            }
        }
    }

    @Test
    void largestScriptsOfOneBatchFitTheHeap(@TempDir Path home) throws IOException {
        String first = eval(BALLAST.formatted(270) + WRITE.formatted(1, 45));
        String rest = eval(WRITE.formatted(46, 60));
        String reply = eval("return string.rep('x', 14e6)");
        String publish = eval("redis.call('PUBLISH', 'c', string.rep('x', 14e6))");
        try (NodeProcess node = start(home)) {
            try (var client = new RawRedisSocket(node.redisPort())) {
                client.call(first, rest);
                String replies =
                        client.call(
                                "INCR n", "INCR n", first, rest, reply, reply, publish, publish,
                                first, first, "INCR n");
                assertThat(replies.replace("x", "")).endsWith("$-1 | $-1 | :3");
            }

            node.kill();
            node.restart();
            try (var client = new RawRedisSocket(node.redisPort())) {
                assertThat(client.call("GET n")).isEqualTo("3");
            }
        }
    }

    private static NodeProcess start(Path home) {
        return NodeProcess.start(
                JavaProcess.sameJava(), List.of("-XX:+ExitOnOutOfMemoryError"), home);
    }

    private static String eval(String script) {
        return "EVAL \"" + script + "\" 0";
    }
}
