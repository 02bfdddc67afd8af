package io.mainstay.it.zookeeper.suite;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the classes of [PublishedSuitesTest] in several JVMs. The tests mostly wait, but cannot run
/// concurrently in one JVM, because they set system properties.
///
/// A worker claims a class by creating its directory, and reports through the file `CLASS.result`,
/// which is empty if the class has passed. The logs are in `target/zookeeper-suites`.
final class SuiteWorkers implements AutoCloseable {

    private static final int WORKERS = 6;
    private static final Duration DEADLINE = Duration.ofMinutes(15);
    private static final Pattern DIFFERENCE = Pattern.compile("^(new|gone): ");
    private static final Pattern FAILED_METHOD = Pattern.compile("new: \\w+#(\\w+)\\(\\)");

    private final Path directory;
    private final List<JavaProcess> workers = new ArrayList<>();

    SuiteWorkers(Path directory, List<String> classes) throws IOException {
        this.directory = directory;
        List<String> arguments = new ArrayList<>(List.of(directory.toString()));
        arguments.addAll(classes);
        Path logs = Files.createDirectories(Path.of("target", "zookeeper-suites"));
        for (int id = 1; id <= Math.min(WORKERS, classes.size()); id++) {
            List<String> flags =
                    new ArrayList<>(
                            List.of(
                                    "-ea",
                                    "-Xmx768m",
                                    "-XX:+UseSerialGC",
                                    "-XX:TieredStopAtLevel=1"));
            // ZooKeeper's tests divide their port range by these two.
            flags.add("-Dtest.junit.threads=" + WORKERS);
            flags.add("-Dzookeeper.junit.threadid=" + id);
            flags.add("-Djunit.jupiter.execution.timeout.default=5m");
            System.getProperties().stringPropertyNames().stream()
                    .filter(key -> key.startsWith("mainstay."))
                    .forEach(key -> flags.add("-D" + key + "=" + System.getProperty(key)));
            workers.add(
                    JavaProcess.start(
                            new JavaProcess.Command(
                                    "suite worker " + id,
                                    JavaProcess.sameJava(),
                                    flags,
                                    System.getProperty("java.class.path"),
                                    SuiteWorkers.class.getName(),
                                    arguments,
                                    Files.writeString(logs.resolve(id + ".log"), ""))));
        }
    }

    /// Waits for the result of a class, and returns the tests to repeat. Returns any only when all
    /// workers have finished.
    List<String> awaitFailures(String name) throws IOException {
        Path result = directory.resolve(name + ".result");
        Conditions.await(name, DEADLINE, () -> Files.exists(result) || haveFinished());
        String failure = Files.exists(result) ? Files.readString(result) : "its worker exited";
        if (!failure.isEmpty()) {
            System.out.printf("%s failed in a worker: %s%n", name, failure);
            Conditions.await("the end of the workers", DEADLINE, this::haveFinished);
        }
        return failure.isEmpty() ? List.of() : failedTests(name, failure);
    }

    /// Returns each failed method as `CLASS#METHOD`, or the class if anything else has failed.
    static List<String> failedTests(String name, String failure) {
        List<String> differences = failure.lines().filter(DIFFERENCE.asPredicate()).toList();
        List<String> methods =
                differences.stream()
                        .map(FAILED_METHOD::matcher)
                        .filter(Matcher::matches)
                        .map(method -> name + "#" + method.group(1))
                        .toList();
        return methods.isEmpty() || methods.size() < differences.size() ? List.of(name) : methods;
    }

    private boolean haveFinished() {
        return workers.stream().noneMatch(JavaProcess::isAlive);
    }

    @Override
    public void close() {
        workers.forEach(JavaProcess::kill);
    }

    public static void main(String[] args) throws IOException {
        for (String name : List.of(args).subList(1, args.length)) {
            Path home = Path.of(args[0], name);
            if (home.toFile().mkdir()) {
                Throwable failure =
                        catchThrowable(
                                () ->
                                        PublishedSuiteRunner.run(
                                                name,
                                                false,
                                                PublishedSuitesTest.CLUSTER_TESTS,
                                                home));
                Files.move(
                        Files.writeString(home.resolve("result"), Objects.toString(failure, "")),
                        home.resolveSibling(name + ".result"));
            }
        }
        // The tests leave threads running.
        System.exit(0);
    }
}
