package io.mainstay.it;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A Spring application that has no port of its own. It reports its actions as output lines that
/// start with a verb.
public record SpringProgram(JavaProcess process) implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final List<String> FLAGS = JavaProcess.quickStartFlags("96m");

    /// Starts the application against a node's AMQP port and returns at once.
    static SpringProgram launch(
            String name, Path program, String main, int amqpPort, Path logs, String... more) {
        List<String> arguments = new ArrayList<>(List.of("--spring.rabbitmq.port=" + amqpPort));
        arguments.addAll(List.of(more));
        return launch(name, program, main, logs, arguments.toArray(String[]::new));
    }

    public static SpringProgram launch(
            String name, Path program, String main, Path logs, String... arguments) {
        return new SpringProgram(
                JavaProcess.start(
                        new JavaProcess.Command(
                                name,
                                JavaProcess.sameJava(),
                                FLAGS,
                                JavaProcess.classpathOf(program),
                                main,
                                List.of(arguments),
                                logs.resolve(name + ".log"))));
    }

    /// Returns the rest of each output line that starts with `verb`.
    public List<String> linesAfter(String verb) {
        return process.log()
                .lines()
                .filter(line -> line.startsWith(verb + " "))
                .map(line -> line.substring(verb.length() + 1))
                .toList();
    }

    public static List<String> linesAfter(List<SpringProgram> programs, String verb) {
        return programs.stream().flatMap(program -> program.linesAfter(verb).stream()).toList();
    }

    public void await(String what, Conditions.Condition condition) {
        Conditions.await(
                process.name() + ": " + what,
                TIMEOUT,
                () -> {
                    if (condition.isMet()) {
                        return true;
                    }
                    if (!process.isAlive()) {
                        throw new AssertionError(process.name() + " ended:\n" + process.log());
                    }
                    return false;
                });
    }

    public void awaitReady() {
        await("ready", () -> lines().anyMatch("ready"::equals));
    }

    /// Waits until the application exits by itself.
    ///
    /// @throws AssertionError on timeout, or if the exit code is not 0
    public void awaitExit() {
        try {
            Conditions.await(process.name() + " to end", TIMEOUT, () -> !process.isAlive());
        } catch (AssertionError e) {
            throw new AssertionError(process.log(), e);
        }
        if (process.exitCode() != 0) {
            throw new AssertionError(process.name() + " failed:\n" + process.log());
        }
    }

    private Stream<String> lines() {
        return process.log().lines();
    }

    @Override
    public void close() {
        process.close();
    }
}
