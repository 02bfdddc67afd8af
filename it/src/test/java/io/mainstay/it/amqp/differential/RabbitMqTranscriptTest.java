package io.mainstay.it.amqp.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// Replays scripts against a node and compares the outcomes with those recorded from RabbitMQ.
/// Needs no RabbitMQ installation.
class RabbitMqTranscriptTest {

    private static final String FILE = "/amqp/rabbitmq-3.10.8.txt";

    @TempDir Path directory;

    @Test
    void clientsGetTheResponsesRecordedFromRabbitMq() throws Exception {
        StringBuilder differences = new StringBuilder();
        try (TestNode node = EmbeddedNode.start(directory.resolve("node"))) {
            for (ScriptTranscript transcript : transcripts()) {
                AmqpScript script = RabbitMqDifferentialTest.script(transcript.seed());
                assertThat(script.steps().stream().map(ScriptStep::text))
                        .as("the scripts are made in another way now: record them again")
                        .containsExactlyElementsOf(transcript.steps());
                differences.append(
                        ScriptRunner.firstDifference(
                                script,
                                transcript.outcomes(),
                                RabbitMqDifferentialTest.peer(node)));
            }
        }
        assertThat(differences.toString()).isEmpty();
    }

    private static List<ScriptTranscript> transcripts() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(RabbitMqTranscriptTest.class.getResourceAsStream(FILE))) {
            return ScriptTranscript.read(
                    new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
        }
    }
}
