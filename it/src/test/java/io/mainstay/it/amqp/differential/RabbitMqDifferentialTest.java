package io.mainstay.it.amqp.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// Runs seeded scripts against a real RabbitMQ and a node, and compares the outcome of every step.
class RabbitMqDifferentialTest {

    private static final int SCRIPTS = Boolean.getBoolean("mainstay.soak") ? 300 : 96;
    static final int STEPS = 40;

    @TempDir Path directory;

    @Test
    void clientsGetTheSameResponsesAsFromRabbitMq() throws Exception {
        assumeTrue(
                Boolean.getBoolean("mainstay.long") || Long.getLong("mainstay.seed") != null,
                "some minutes: with --long or --seed");
        long seed = Long.getLong("mainstay.seed", 1);
        int scripts = Integer.getInteger("mainstay.scripts", SCRIPTS);
        List<AmqpScript> all =
                LongStream.range(seed, seed + scripts)
                        .mapToObj(RabbitMqDifferentialTest::script)
                        .toList();
        try (ReferenceRabbitMq theirs = ReferenceRabbitMq.start(directory.resolve("rabbitmq"));
                NodeProcess ours = NodeProcess.start(directory.resolve("node"))) {
            BrokerComparison comparison = new BrokerComparison(theirs.peer(), peer(ours));
            comparison.compare(all);
            String file = System.getProperty("mainstay.write-transcript");
            if (file != null) {
                record(comparison, file);
            }
            System.out.printf(
                    "RabbitMqDifferentialTest: %d scripts of %d steps, %d differences, %d scripts that RabbitMQ does not answer the same twice (seed %d)%n",
                    scripts,
                    STEPS,
                    comparison.differences().size(),
                    comparison.nondeterministicCount(),
                    seed);
            assertThat(String.join("\n", comparison.differences())).isEmpty();
            assertThat(comparison.nondeterministicCount())
                    .as("scripts that were not compared")
                    .isLessThanOrEqualTo(scripts / 4);
        }
    }

    /// One script in eight tests streams.
    static AmqpScript script(long seed) {
        return seed % 8 == 0 ? StreamScriptMaker.of(seed, STEPS) : ScriptMaker.of(seed, STEPS);
    }

    private static void record(BrokerComparison comparison, String file) throws IOException {
        List<String> lines = new ArrayList<>(ScriptTranscript.HEADER);
        comparison
                .transcripts()
                .forEach(
                        (seed, responses) ->
                                lines.addAll(ScriptTranscript.lines(script(seed), responses)));
        Files.write(Path.of(file), lines);
    }

    static BrokerEndpoint peer(TestNode node) {
        return BrokerEndpoint.on(
                node.amqpPort(), "http://127.0.0.1:" + node.managementPort() + "/api/");
    }
}
