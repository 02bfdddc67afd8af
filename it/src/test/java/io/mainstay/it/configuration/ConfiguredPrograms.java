package io.mainstay.it.configuration;

import io.mainstay.it.SpringProgram;
import io.mainstay.testkit.JavaProcess;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Starts programs with an empty home directory each, so that no client reads an earlier snapshot, and
/// kills them at the end.
public final class ConfiguredPrograms implements AutoCloseable {
    private final Path directory;
    private final List<JavaProcess> started = new ArrayList<>();

    public ConfiguredPrograms(Path directory) {
        this.directory = directory;
    }

    public SpringProgram launch(Path target, String main, String... arguments) {
        return launch(JavaProcess.classpathOf(target), main, arguments);
    }

    /// @param arguments those that begin with `-D` go to the JVM
    SpringProgram launch(String classpath, String main, String... arguments) {
        String name = main.substring(main.lastIndexOf('.') + 1) + started.size();
        List<String> flags = new ArrayList<>(JavaProcess.quickStartFlags("192m"));
        flags.addAll(List.of("-Duser.home=" + directory.resolve(name), "-Dstdout.encoding=UTF-8"));
        List<String> rest = new ArrayList<>();
        Stream.of(arguments).forEach(each -> (each.startsWith("-D") ? flags : rest).add(each));
        started.add(
                JavaProcess.start(
                        new JavaProcess.Command(
                                name,
                                JavaProcess.sameJava(),
                                flags,
                                classpath,
                                main,
                                rest,
                                directory.resolve(name + ".log"))));
        return new SpringProgram(started.getLast());
    }

    /// Waits until the program's latest line that starts with `verb` continues with `expected`.
    static void awaitLatest(SpringProgram program, String verb, String expected) {
        program.await(
                verb + " " + expected,
                () -> {
                    List<String> lines = program.linesAfter(verb);
                    return !lines.isEmpty() && lines.getLast().equals(expected);
                });
    }

    @Override
    public void close() {
        started.forEach(JavaProcess::kill);
    }
}
