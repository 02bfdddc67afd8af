package io.mainstay.it.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.SpringProgram;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs applications on rocketmq-spring and on the Spring Cloud Stream binder against a node process.
@LongTest
class RocketMqSpringTest {
    @TempDir static Path directory;
    private static NodeProcess node;

    @BeforeAll
    static void start() {
        node =
                NodeProcess.start(
                        directory,
                        "rocketmq.transaction-timeout-ms=1000",
                        "rocketmq.transaction-check-interval-ms=1000");
        InProcessCli cli = new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()));
        // A consumer that starts before its topic exists finds it only after 30 s.
        for (String topic : List.of("orders", "steps", "quotes", "events")) {
            assertThat(cli.run("topic", "create", topic, "--partitions=4").exitCode()).isZero();
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static SpringProgram launch(String main, String... arguments) {
        List<String> flags = new ArrayList<>(JavaProcess.quickStartFlags("192m"));
        flags.addAll(
                List.of(
                        "-Duser.home=" + directory,
                        "-Drocketmq.namesrv.addr=" + node.rocketMqAddress()));
        return new SpringProgram(
                JavaProcess.start(
                        new JavaProcess.Command(
                                main,
                                JavaProcess.sameJava(),
                                flags,
                                JavaProcess.classpathOf(ExamplePaths.rocketMqSpring()),
                                "io.mainstay.peer.rocketmq." + main,
                                List.of(arguments),
                                directory.resolve(main + ".log"))));
    }

    private static List<String> awaitLines(SpringProgram program, String verb, int count) {
        program.await(count + " times " + verb, () -> program.linesAfter(verb).size() >= count);
        return program.linesAfter(verb);
    }

    @Test
    void starterSendsAndReceivesEachKindOfMessage() {
        try (SpringProgram program =
                launch(
                        "starter.StarterApplication",
                        "--rocketmq.name-server=" + node.rocketMqAddress(),
                        "--rocketmq.producer.group=shop",
                        "--rocketmq.producer.send-message-timeout=60000")) {
            assertThat(awaitLines(program, "reply", 1)).containsExactly("tea costs 3");
            assertThat(awaitLines(program, "step", 20))
                    .map(Integer::valueOf)
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(awaitLines(program, "received", 8))
                    .containsExactlyInAnyOrder(
                            "plain", "retried", "one-way", "batch-1", "batch-2", "delayed",
                            "COMMIT", "UNKNOWN");
        }
    }

    @Test
    void binderFiltersDelaysAndRetries() {
        try (SpringProgram program =
                launch(
                        "binder.BinderApplication",
                        "--spring.config.name=binder",
                        "--spring.cloud.stream.rocketmq.binder.name-server="
                                + node.rocketMqAddress())) {
            assertThat(awaitLines(program, "received", 3))
                    .containsExactlyInAnyOrder("plain", "retried", "delayed");
        }
    }
}
