package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import redis.clients.jedis.Jedis;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs a script that moves all due jobs to a list and returns them, as Laravel's workers do.
@LongTest
class LargeScriptTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> KEYS = List.of("delayed", "ready", "wake");
    private static final String PROMOTE =
            """
            local due = redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', ARGV[1])
            if #due > 0 then redis.call('ZREMRANGEBYRANK', KEYS[1], 0, #due - 1) end
            for first = 1, #due, 100 do
              local last = math.min(#due, first + 99)
              redis.call('RPUSH', KEYS[2], unpack(due, first, last))
              for _ = first, last do redis.call('RPUSH', KEYS[3], 1) end
            end
            return due""";

    private static Jedis connect(NodeProcess node) {
        return new Jedis("127.0.0.1", node.redisPort(), (int) TIMEOUT.toMillis());
    }

    private static void addJobs(Jedis redis, int count) {
        for (int first = 0; first < count; first += 500) {
            Map<String, Double> jobs = new HashMap<>();
            for (int job = first; job < first + 500; job++) {
                jobs.put("%-1000d".formatted(job), 1.0);
            }
            redis.zadd("delayed", jobs);
        }
    }

    private static boolean isReported(NodeProcess node) throws Exception {
        return TestHttp.get(node.httpUrl() + "/api/v1/overview")
                .body()
                .contains("redis-script-failing");
    }

    @ParameterizedTest
    @CsvSource({"512m, 30000", "4g, 200000"})
    void limitsGrowWithTheHeap(String heap, int jobs, @TempDir Path home) throws Exception {
        try (NodeProcess node =
                NodeProcess.start(JavaProcess.sameJava(), List.of("-Xmx" + heap), home)) {
            try (Jedis redis = connect(node)) {
                addJobs(redis, jobs);
                assertThat((List<?>) redis.eval(PROMOTE, KEYS, List.of("2"))).hasSize(jobs);
            }
            node.kill();
            node.restart();
            try (Jedis redis = connect(node)) {
                assertThat(redis.llen("ready")).isEqualTo(jobs);
                redis.flushAll();

                addJobs(redis, 3 * jobs);
                for (int attempt = 0; attempt < 3; attempt++) {
                    assertThatThrownBy(() -> redis.eval(PROMOTE, KEYS, List.of("2")))
                            .hasMessageContaining("had no effect");
                    // Laravel runs the same script for its reserved jobs next.
                    redis.eval(PROMOTE, List.of("reserved", KEYS.getLast()), List.of("2"));
                }
                Conditions.await("the problem", TIMEOUT, () -> isReported(node));
                redis.eval(PROMOTE, KEYS, List.of("0"));
                Conditions.await("its end", TIMEOUT, () -> !isReported(node));
            }
        }
    }
}
