package io.mainstay.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A program in its own JVM. Its output goes to a file, so that it never blocks on a reader.
///
/// A process that was not closed is killed when the JVM that started it exits, whatever happens to
/// the test.
public final class JavaProcess implements AutoCloseable {
    private static final Duration TERMINATION_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration THREAD_DUMP_TIMEOUT = Duration.ofSeconds(20);

    /// The launch parameters.
    ///
    /// @param name the display name, for messages
    /// @param java the `java` executable
    /// @param flags the JVM flags
    /// @param classpath the value of `-cp`
    /// @param main the main class
    /// @param arguments the program arguments
    /// @param log the file to which standard output and standard error are appended
    public record Command(
            String name,
            Path java,
            List<String> flags,
            String classpath,
            String main,
            List<String> arguments,
            Path log) {
        public Command {
            flags = List.copyOf(flags);
            arguments = List.copyOf(arguments);
        }
    }

    private final Command command;
    private final Process process;
    private final Thread hook;

    private JavaProcess(Command command, Process process) {
        this.command = command;
        this.process = process;
        this.hook = new Thread(process::destroyForcibly, "end " + command.name());
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /// Returns the `java` executable of this JVM.
    public static Path sameJava() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }

    /// Returns JVM flags that minimize the CPU time of a short-lived third-party application.
    ///
    /// Skipping bytecode verification saves a sixth of a Spring Boot start.
    ///
    /// @param maxHeap as `-Xmx` takes it, for example `96m`
    public static List<String> quickStartFlags(String maxHeap) {
        return List.of(
                "-Xmx" + maxHeap,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Djava.net.preferIPv4Stack=true");
    }

    /// Returns the class path of this JVM without the directories of test classes.
    public static String sameClasspath() {
        List<String> entries = new ArrayList<>();
        for (String entry :
                System.getProperty("java.class.path").split(java.io.File.pathSeparator)) {
            if (!entry.contains("test-classes")) {
                entries.add(entry);
            }
        }
        return String.join(java.io.File.pathSeparator, entries);
    }

    /// Returns the class path of a module's build directory: `classes`, plus the entries of
    /// `classpath.txt` or, if that is missing, every jar in `lib`.
    public static String classpathOf(Path target) {
        Path list = target.resolve("classpath.txt");
        try {
            String libraries =
                    Files.exists(list)
                            ? Files.readString(list).strip()
                            : target.resolve("lib") + "/*";
            return target.resolve("classes") + java.io.File.pathSeparator + libraries;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static JavaProcess start(Command command) {
        List<String> commandLine = new ArrayList<>();
        commandLine.add(command.java().toString());
        commandLine.addAll(command.flags());
        commandLine.add("-cp");
        commandLine.add(command.classpath());
        commandLine.add(command.main());
        commandLine.addAll(command.arguments());
        try {
            Path directory = command.log().toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            ProcessBuilder builder = new ProcessBuilder(commandLine).redirectErrorStream(true);
            builder.redirectOutput(ProcessBuilder.Redirect.appendTo(command.log().toFile()));
            builder.environment().remove("JAVA_TOOL_OPTIONS");
            return new JavaProcess(command, builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot start " + command.name(), e);
        }
    }

    public String name() {
        return command.name();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /// Returns the exit code of a process that has exited.
    public int exitCode() {
        return process.exitValue();
    }

    /// Returns all output so far.
    public String log() {
        try {
            return Files.exists(command.log())
                    ? Files.readString(command.log(), StandardCharsets.UTF_8)
                    : "";
        } catch (IOException e) {
            return "(its log " + command.log() + " cannot be read: " + e.getMessage() + ")";
        }
    }

    /// Returns all output so far, with a thread dump if the process is still running.
    String logWithThreadDump() {
        if (!isAlive()) {
            return log();
        }
        int before = log().length();
        signal("QUIT");
        try {
            // The last line of a thread dump.
            Conditions.await(
                    "a thread dump",
                    THREAD_DUMP_TIMEOUT,
                    () -> !isAlive() || log().indexOf("JNI global refs", before) > 0);
        } catch (AssertionError busy) {
            return log() + "(no thread dump available)";
        }
        return log();
    }

    /// Sends SIGSTOP. The process is frozen until [#resume()], but the kernel still accepts data
    /// sent to it.
    public void pause() {
        signal("STOP");
    }

    /// Sends SIGCONT after [#pause()].
    public void resume() {
        signal("CONT");
    }

    /// Sends SIGKILL, which also kills a paused process, and waits for the exit.
    public void kill() {
        process.destroyForcibly();
        awaitExit();
    }

    /// Sends SIGTERM and waits for the exit. Sends SIGKILL after a timeout.
    ///
    /// @return whether the process exited without SIGKILL
    public boolean terminate() {
        process.destroy();
        try {
            if (process.waitFor(TERMINATION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                removeHook();
                return true;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        kill();
        return false;
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            terminate();
        }
        removeHook();
    }

    private void signal(String name) {
        try {
            int exit =
                    new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                            .inheritIO()
                            .start()
                            .waitFor();
            if (exit != 0) {
                throw new IllegalStateException(command.name() + " could not be sent SIG" + name);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot run kill", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while sending SIG" + name, e);
        }
    }

    private void awaitExit() {
        process.onExit().join();
        removeHook();
    }

    private void removeHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and the hook is already running.
        }
    }
}
