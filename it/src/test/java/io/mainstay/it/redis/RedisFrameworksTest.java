package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.NodeJsProgram;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs programs on Spring's libraries, BullMQ, Celery and `redis-cli` against a node. Each prints its
/// results after `=> `.
@LongTest
class RedisFrameworksTest {
    @AutoClose private static NodeProcess node;
    @TempDir private Path directory;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = NodeProcess.start(home);
    }

    private static String port() {
        return Integer.toString(node.redisPort());
    }

    private Path log() {
        return directory.resolve("output.log");
    }

    private ProcessBuilder program(String... command) {
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log().toFile());
    }

    private String outputOf(Process process) throws Exception {
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as(Files.readString(log()))
                    .isTrue();
            return Files.readString(log());
        } finally {
            process.destroyForcibly();
        }
    }

    private Stream<String> resultsOf(Process process) throws Exception {
        return outputOf(process)
                .lines()
                .filter(line -> line.startsWith("=> "))
                .map(line -> line.substring(3));
    }

    @Test
    void springLibrariesAndShedLockWork() throws Exception {
        Process spring =
                program(
                                JavaProcess.sameJava().toString(),
                                NodeProcess.C1_ONLY_FLAG,
                                "-cp",
                                JavaProcess.classpathOf(ExamplePaths.redisFrameworks()),
                                "io.mainstay.peer.redis.SpringOnRedis",
                                port())
                        .start();

        assertThat(resultsOf(spring))
                .containsExactly(
                        "template [true, false, 5]",
                        "stream [{item=tea}, 1, 1]",
                        "cache [3, 3, null]",
                        "session [tea, 1, null]",
                        "expired [true]",
                        "shedlock [true, false, true]",
                        "registry [true, false, true]");
    }

    @Test
    void bullMqRunsJobs() throws Exception {
        NodeJsProgram js = NodeJsProgram.install(ExamplePaths.bullMq(), directory);

        assertThat(resultsOf(js.run(log(), "client.js", port())))
                .containsExactly(
                        "priority 1,2,3",
                        "delayed 8",
                        "retried 10",
                        "flow 6",
                        "workers 1",
                        "completed 8",
                        "obliterated 0");
    }

    @Test
    void celeryRunsTasks() throws Exception {
        Path script = Path.of(getClass().getResource("/redis/celery_tasks.py").toURI());

        assertThat(
                        resultsOf(
                                program(
                                                TestTools.requirePython("celery", "redis"),
                                                script.toString(),
                                                port(),
                                                "" + node.sentinelPort())
                                        .start()))
                .containsExactly("task 3", "countdown 7", "chord 20", "ping 1");
    }

    @Test
    void redisCliLoadsAndInspectsKeys() throws Exception {
        Path commands =
                Files.write(
                        directory.resolve("commands"),
                        IntStream.range(0, 2_000)
                                .mapToObj(i -> "HSET user:" + i + " name ann")
                                .toList());

        assertThat(outputOf(cli("--pipe").redirectInput(commands.toFile()).start()))
                .contains("errors: 0, replies: 2000");
        assertThat(outputOf(cli("--scan").start())).hasLineCount(2_000);
        assertThat(outputOf(cli("--bigkeys").start())).contains("Sampled 2000 keys");
        assertThat(outputOf(cli("--json HGETALL user:1").start())).contains("{\"name\":\"ann\"}");
    }

    private ProcessBuilder cli(String arguments) {
        return program(
                (TestTools.require("redis-cli") + " -n 7 -p " + port() + " " + arguments)
                        .split(" "));
    }
}
