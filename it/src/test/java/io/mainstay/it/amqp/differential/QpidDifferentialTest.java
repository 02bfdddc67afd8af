package io.mainstay.it.amqp.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;

/// Runs plain AMQP 0-9-1 scripts against Apache Qpid Broker-J and a node. Errors are compared by
/// reply code only, because a node has RabbitMQ's texts.
class QpidDifferentialTest {

    private static final int SCRIPTS = Boolean.getBoolean("mainstay.soak") ? 100 : 50;
    private static final int STEPS = 40;

    @TempDir Path directory;

    @Test
    void standardAmqpClientsGetTheSameResponsesAsFromQpid() throws Exception {
        assumeTrue(
                Boolean.getBoolean("mainstay.long") || Long.getLong("mainstay.seed") != null,
                "some minutes: with --long or --seed");
        assumeTrue(
                ReferenceQpid.isAvailable(),
                "skipped: Qpid Broker-J is downloaded only with --long");
        long seed = Long.getLong("mainstay.seed", 1);
        int scripts = Integer.getInteger("mainstay.scripts", SCRIPTS);
        List<AmqpScript> all =
                LongStream.range(seed, seed + scripts)
                        .mapToObj(one -> StrictScriptMaker.of(one, STEPS))
                        .toList();
        try (ReferenceQpid theirs = ReferenceQpid.start(directory.resolve("qpid"));
                NodeProcess ours = NodeProcess.start(directory.resolve("node"))) {
            BrokerComparison comparison =
                    new BrokerComparison(theirs.peer(), RabbitMqDifferentialTest.peer(ours));
            comparison.compare(all);
            System.out.printf(
                    "QpidDifferentialTest: %d scripts of %d steps, %d differences, %d scripts that Qpid does not answer the same twice (seed %d)%n",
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
}
