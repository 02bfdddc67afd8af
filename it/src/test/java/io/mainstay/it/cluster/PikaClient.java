package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// Runs a pika publisher and consumer in their own process. Faults on other nodes must be invisible
/// to them.
final class PikaClient implements AutoCloseable {

    private final Process process;

    PikaClient(String queue, int publishAt, int consumeAt) throws Exception {
        Path script =
                Path.of(
                        Objects.requireNonNull(PikaClient.class.getResource("/pika/steady.py"))
                                .toURI());
        process =
                new ProcessBuilder(
                                TestTools.requirePython("pika"),
                                script.toString(),
                                Integer.toString(publishAt),
                                Integer.toString(consumeAt),
                                queue)
                        .redirectErrorStream(true)
                        .start();
    }

    /// Returns whether pika is installed. CI requires it.
    static boolean isInstalled() {
        return TestTools.areInstalled("python3", "python:pika");
    }

    /// Stops publishing and checks that all messages were delivered correctly.
    void stopAndVerify() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertThat(process.waitFor(120, TimeUnit.SECONDS)).as("pika ends").isTrue();
        List<String> said = process.inputReader().lines().toList();
        assertThat(said).hasSize(1).first().asString().startsWith("confirmed ");
        System.out.println("QueueFaultsTest, pika: " + said.getFirst());
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
