package io.mainstay.it;

import io.mainstay.testkit.AotStartCache;
import io.mainstay.testkit.JavaProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Runs `mainstay` commands as a user would, each in its own process.
public record CliRunner(Path directory) {
    private static final long TIMEOUT_SECONDS = 120;

    /// The exit code, standard output and standard error of a finished command.
    public record Result(int exitCode, String out, String err) {

        /// Returns the rest of the first output line that starts with `label`.
        String valueAfter(String label) {
            return out.lines()
                    .filter(line -> line.startsWith(label))
                    .map(line -> line.substring(label.length()).strip())
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no '" + label + "' in " + this));
        }
    }

    /// A command that has been started.
    public record RunningCommand(
            Process process, List<String> arguments, Path outFile, Path errFile) {

        String out() throws IOException {
            return Files.readString(outFile, StandardCharsets.UTF_8);
        }

        /// Sends SIGINT, as Ctrl-C does.
        void interrupt() throws IOException, InterruptedException {
            new ProcessBuilder("kill", "-INT", Long.toString(process.pid())).start().waitFor();
        }

        public Result await() throws IOException, InterruptedException {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(
                        "did not end: " + arguments + "\n" + Files.readString(errFile));
            }
            return new Result(
                    process.exitValue(), out(), Files.readString(errFile, StandardCharsets.UTF_8));
        }
    }

    public Result run(Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        return start(environment, null, arguments).await();
    }

    /// @param input the file to use as standard input, or `null` for none
    public RunningCommand start(
            Map<String, String> environment, @Nullable Path input, String... arguments)
            throws IOException {
        Path out = Files.createTempFile(directory, "out", ".txt");
        Path err = Files.createTempFile(directory, "err", ".txt");
        List<String> line = new ArrayList<>();
        if (hasSignals()) {
            // Tests that run in the background ignore SIGINT, and child processes would inherit
            // that.
            line.addAll(List.of("env", "--default-signal=INT"));
        }
        line.add(JavaProcess.sameJava().toString());
        line.addAll(AotStartCache.flags());
        line.addAll(
                List.of(
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--sun-misc-unsafe-memory-access=allow",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        JavaProcess.sameClasspath(),
                        "io.mainstay.server.Main"));
        line.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(line)
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .directory(directory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("MAINSTAY_"));
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        builder.environment().putAll(environment);
        if (input != null) {
            builder.redirectInput(input.toFile());
        }
        return new RunningCommand(builder.start(), List.of(arguments), out, err);
    }

    private static boolean hasSignals() {
        return System.getProperty("os.name").equals("Linux");
    }
}
