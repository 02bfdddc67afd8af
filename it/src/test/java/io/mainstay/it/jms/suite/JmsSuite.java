package io.mainstay.it.jms.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.peer.ExpectedDifferences;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs published JMS cases against a node, in JVMs of `it/fixtures/jms-suites`.
///
/// `-Dmainstay.suite=REGEX` selects classes. `-Dmainstay.suites=activemq` runs OpenWire cases against
/// ActiveMQ instead; a case that also fails there is not a Mainstay bug. Results and stack traces
/// are in `target/jms-suites`.
///
/// @param name the name of its [ExpectedDifferences]
/// @param protocol the node's listener: `openwire` or `amqp`
/// @param prefix the package that contains all classes, with a final dot
record JmsSuite(String name, String protocol, String classpath, String prefix) {

    /// The cases mostly wait.
    private static final int JVMS = 3;

    /// Many cases wait only a second for a message, which a busy machine can miss.
    private static final int ATTEMPTS = 3;

    private static final String PASSED = "passed";
    private static final String SELECTED = System.getProperty("mainstay.suite", "");

    /// @param classes the class names without the prefix, separated by whitespace
    /// @param caseCount the number of cases in these classes
    void verify(Path home, String classes, int caseCount) throws IOException {
        ExpectedDifferences differences = ExpectedDifferences.load(name);
        List<String> selected =
                Stream.of(classes.strip().split("\\s+"))
                        .filter(Pattern.compile(SELECTED).asPredicate())
                        .toList();
        Map<String, String> results = new TreeMap<>();
        try (EmbeddedNode node = EmbeddedNode.start(home.resolve("node"))) {
            List<String> pending = selected;
            for (int attempt = 1; attempt <= ATTEMPTS && !pending.isEmpty(); attempt++) {
                results.putAll(run(node, home, pending, attempt));
                pending =
                        failures(results)
                                .filter(
                                        test ->
                                                !differences.isListed(
                                                        test + ": " + results.get(test)))
                                .toList();
                System.out.printf(
                        "%s, attempt %d: %d cases, %d fail, unlisted: %s%n",
                        name, attempt, results.size(), failures(results).count(), pending);
            }
        }
        failures(results).forEach(test -> differences.record(test + ": " + results.get(test)));
        differences.verify(
                entry -> SELECTED.isEmpty() || selected.contains(entry.split("#", 2)[0]));
        if (SELECTED.isEmpty()) {
            assertThat(results.size()).as("cases that ran").isEqualTo(caseCount);
        }
    }

    private static Stream<String> failures(Map<String, String> results) {
        return results.keySet().stream().filter(test -> !results.get(test).equals(PASSED));
    }

    private List<String> flags(TestNode node, Path home) {
        List<String> flags = new ArrayList<>(JavaProcess.quickStartFlags("384m"));
        flags.add("-Dsuite.protocol=" + protocol);
        flags.add("-Dsuite.port=" + node.port(protocol));
        flags.add("-Dsuite.management-port=" + node.managementPort());
        flags.add("-Dsuite.reference=" + "activemq".equals(System.getProperty("mainstay.suites")));
        flags.add(
                "-Dorg.apache.activemq.SERIALIZABLE_PACKAGES=java.lang,java.util,org.apache.activemq");
        flags.add("-Dorg.apache.activemq.default.directory.prefix=" + home + "/");
        return flags;
    }

    /// Returns the result of each case, by `CLASS#CASE`.
    private Map<String, String> run(TestNode node, Path home, List<String> tests, int attempt)
            throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "jms-suites"));
        Map<Path, JavaProcess> runners = new LinkedHashMap<>();
        Map<String, String> results = new TreeMap<>();
        try {
            for (int jvm = 0; jvm < Math.min(JVMS, tests.size()); jvm++) {
                String id = "%s-%d-%d".formatted(name, attempt, jvm);
                Path file = directory.resolve(id + ".txt");
                Path log = Files.writeString(directory.resolve(id + ".log"), "");
                List<String> arguments = new ArrayList<>(List.of(file.toString()));
                for (int i = jvm; i < tests.size(); i += JVMS) {
                    arguments.add(prefix + tests.get(i));
                }

                runners.put(
                        file,
                        JavaProcess.start(
                                new JavaProcess.Command(
                                        id,
                                        JavaProcess.sameJava(),
                                        flags(node, home.resolve(id)),
                                        classpath,
                                        "io.mainstay.peer.jms.SuiteRunner",
                                        arguments,
                                        log)));
            }
            for (var runner : runners.entrySet()) {
                JavaProcess process = runner.getValue();
                Conditions.await(
                        "the end of " + process.name(),
                        Duration.ofMinutes(10),
                        () -> !process.isAlive());
                assertThat(process.exitCode()).withFailMessage(process::log).isZero();
                for (String line : Files.readAllLines(runner.getKey())) {
                    String[] parts = line.substring(prefix.length()).split("\t", 2);
                    results.merge(
                            parts[0], parts[1], (one, other) -> one.equals(PASSED) ? other : one);
                }
            }
        } finally {
            runners.values().forEach(JavaProcess::kill);
        }
        return results;
    }
}
