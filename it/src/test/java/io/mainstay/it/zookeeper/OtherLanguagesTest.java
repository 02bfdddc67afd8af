package io.mainstay.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.TestNode;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs Debian's builds of ZooKeeper's C library and of Python's kazoo against a node.
class OtherLanguagesTest {

    /// The kazoo tests that take only seconds.
    private static final List<String> SHORT = List.of("barrier", "counter", "lease", "party");

    private static final List<String> MORE =
            List.of(
                    "cache",
                    "client",
                    "connection",
                    "election",
                    "interrupt",
                    "lock",
                    "partitioner",
                    "queue",
                    "retry",
                    "watchers");

    @TempDir static Path directory;
    private static TestNode node;

    @BeforeAll
    static void start() {
        node =
                EmbeddedNode.start(
                        directory.resolve("node"),
                        // The digest of the password "test", which kazoo's tests use.
                        "zookeeper.super-digest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String address() {
        return "127.0.0.1:" + node.zooKeeperPort();
    }

    @Test
    void aProgramInCWorks() throws Exception {
        TestTools.requireAll("stdio.h", "zookeeper.h");
        Path program = directory.resolve("client");
        run(
                List.of(
                        TestTools.require("gcc"),
                        "-o",
                        "" + program,
                        "" + copy("client.c"),
                        "-lzookeeper_mt"));
        assertThat(run(List.of("" + program, address()))).contains("all is well");
    }

    @Test
    void kazooPassesItsOwnTests() throws Exception {
        String python = TestTools.requirePython("kazoo", "pytest", "objgraph");
        String suite = TestTools.require("python:kazoo");
        List<String> command =
                new ArrayList<>(List.of(python, "" + copy("kazoo_suite.py"), address()));
        Stream.concat(
                        SHORT.stream(),
                        Boolean.getBoolean("mainstay.long") ? MORE.stream() : Stream.empty())
                .forEach(name -> command.add(suite + "/test_" + name + ".py"));
        assertThat(run(command)).contains(" passed").doesNotContain(" failed");
    }

    private static Path copy(String resource) throws IOException {
        try (InputStream source =
                OtherLanguagesTest.class.getResourceAsStream("/zookeeper/" + resource)) {
            Path copy = directory.resolve(resource);
            Files.write(copy, source.readAllBytes());
            return copy;
        }
    }

    /// Runs a command that must succeed, and returns its output.
    private static String run(List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile(directory, "run", ".log");
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            boolean ended = process.waitFor(15, TimeUnit.MINUTES);
            assertThat(ended).as("%s ends: %s", command, Files.readString(log)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
            return Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }
}
