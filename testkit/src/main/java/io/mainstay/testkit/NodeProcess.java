package io.mainstay.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A real node in its own JVM, with a data directory that survives restarts.
///
/// Every start uses the same ports, as a production node does, so that clients can reconnect.
public final class NodeProcess extends TestNode {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(120);
    private static final Pattern UNKNOWN_SETTING =
            Pattern.compile("there is no setting ([\\w.-]+\\w)");
    private static final String HASH_COST = "mainstay.test.argon2-kib";
    static final String MAIN = "io.mainstay.server.Main";

    /// Halves the CPU time of a start, for short-lived nodes.
    public static final String C1_ONLY_FLAG = "-XX:TieredStopAtLevel=1";

    static final List<String> FLAGS =
            List.of(
                    "-Xmx256m",
                    "-XX:+UseSerialGC",
                    "-XX:MetaspaceSize=128m",
                    "--sun-misc-unsafe-memory-access=allow",
                    "--enable-native-access=ALL-UNNAMED");

    /// The settings that an earlier release rejects because it lacks their module, by class path.
    /// Finding one costs a failed start.
    private static final Map<String, Set<String>> UNKNOWN_SETTINGS = new ConcurrentHashMap<>();

    private final Path java;
    private final List<String> flags;
    private String classpath;
    private final Path home;
    private final List<String> settings;

    private JavaProcess process;

    private NodeProcess(
            Path java,
            List<String> extraFlags,
            String classpath,
            Path home,
            List<String> settings) {
        super(settings);
        this.java = java;
        List<String> all = new ArrayList<>(FLAGS);
        all.addAll(extraFlags);
        this.flags = List.copyOf(all);
        this.classpath = classpath;
        this.home = home;
        this.settings = new ArrayList<>(settings);
        this.process = launch();
    }

    /// Starts a node with the class path of this JVM and waits until it is ready.
    ///
    /// The node uses only the C1 compiler, because most test nodes are short-lived. That halves the
    /// CPU time of a start.
    ///
    /// @param home the directory for `data`, `ready.json` and `node.log`
    /// @param settings `key=value` pairs, and options of `start` that take no value
    public static NodeProcess start(Path home, String... settings) {
        return start(JavaProcess.sameJava(), List.of(), home, settings);
    }

    /// Like [#start(Path, String...)], but through a wrapper that launches the same Java.
    ///
    /// @param extraFlags additional JVM flags
    public static NodeProcess start(
            Path java, List<String> extraFlags, Path home, String... settings) {
        List<String> flags = new ArrayList<>();
        flags.add(C1_ONLY_FLAG);
        if (System.getProperty(HASH_COST) != null) {
            flags.add("-D" + HASH_COST + "=" + System.getProperty(HASH_COST));
        }
        flags.addAll(extraFlags);
        List<String> all = new ArrayList<>(List.of(settings));
        if (all.stream().noneMatch(setting -> setting.startsWith("journal.segment-bytes="))) {
            all.addAll(smallSegmentsIfNew(home.resolve("data")));
        }
        if (all.stream().anyMatch(setting -> setting.startsWith("cluster."))) {
            all.addAll(threadPoolsUnlessSet(all));
        }
        return new NodeProcess(java, flags, JavaProcess.sameClasspath(), home, all);
    }

    /// Starts a node with the given class path and waits until it is ready.
    ///
    /// @param extraFlags additional JVM flags
    public static NodeProcess start(
            Path java, List<String> extraFlags, String classpath, Path home, String... settings) {
        return new NodeProcess(java, extraFlags, classpath, home, List.of(settings));
    }

    public JavaProcess process() {
        return process;
    }

    /// Sends SIGKILL.
    public void kill() {
        process.kill();
    }

    /// Sends SIGTERM, and returns whether the node exited without SIGKILL.
    public boolean terminate() {
        return process.terminate();
    }

    /// Restarts the node after [#kill()] or [#terminate()], with the same data and ports. Returns
    /// when it is ready.
    public Duration restart() {
        long start = System.nanoTime();
        process = launch();
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /// Like [#restart()], with `key=value` pairs that override the earlier ones from now on.
    public Duration restartWith(String... more) {
        settings.addAll(List.of(more));
        return restart();
    }

    /// Like [#restart()], but runs another release.
    public Duration restart(String otherClasspath) {
        classpath = otherClasspath;
        return restart();
    }

    @Override
    public void close() {
        process.close();
    }

    private JavaProcess launch() {
        Set<String> unknown =
                UNKNOWN_SETTINGS.computeIfAbsent(classpath, _ -> ConcurrentHashMap.newKeySet());
        while (true) {
            Set<String> omitted = Set.copyOf(unknown);
            try {
                return launchOnce(omitted);
            } catch (IllegalStateException failure) {
                Matcher setting = UNKNOWN_SETTING.matcher(String.valueOf(failure.getMessage()));
                if (classpath.equals(JavaProcess.sameClasspath())
                        || !setting.find()
                        || omitted.contains(setting.group(1))) {
                    throw failure;
                }
                unknown.add(setting.group(1));
            }
        }
    }

    private JavaProcess launchOnce(Set<String> omittedSettings) {
        Path ready = home.resolve("ready.json");
        Path output = home.resolve("node.log");
        int before;
        try {
            Files.createDirectories(home);
            Files.deleteIfExists(ready);
            before = Files.exists(output) ? Files.readString(output).length() : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> arguments = new ArrayList<>();
        arguments.addAll(List.of("start", "--data", home.resolve("data").toString()));
        List<String> all = new ArrayList<>(portSettings());
        all.addAll(settings);
        all.removeIf(setting -> omittedSettings.contains(setting.split("=", 2)[0]));
        for (String setting : all) {
            arguments.addAll(setting.startsWith("--") ? List.of(setting) : List.of("-X", setting));
        }
        arguments.addAll(List.of("--ready-file", ready.toString()));
        JavaProcess started =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "node", java, launchFlags(), classpath, MAIN, arguments, output));
        try {
            String json =
                    Conditions.awaitValue(
                            "the node's ready file",
                            START_TIMEOUT,
                            () -> readyFile(ready, started));
            onReady(listener -> urlOf(json, listener));
            return started;
        } catch (AssertionError | IllegalStateException e) {
            String log = started.logWithThreadDump().substring(before);
            started.kill();
            throw new IllegalStateException(
                    "The node did not start: %s%nIts output:%n%s".formatted(e.getMessage(), log),
                    e);
        }
    }

    /// Adds the start cache whenever a short-lived node runs this build, also after an upgrade.
    private List<String> launchFlags() {
        List<String> all = new ArrayList<>();
        if (flags.contains(C1_ONLY_FLAG) && classpath.equals(JavaProcess.sameClasspath())) {
            all.addAll(AotStartCache.flags());
        }
        all.addAll(flags);
        return all;
    }

    private static @org.jspecify.annotations.Nullable String readyFile(
            Path ready, JavaProcess started) throws IOException {
        if (Files.exists(ready)) {
            String json = Files.readString(ready);
            return json.contains("}") ? json : null;
        }
        if (!started.isAlive()) {
            throw new EarlyExitError();
        }
        return null;
    }

    /// An `Error`, so that polling stops once the process has exited.
    private static final class EarlyExitError extends AssertionError {
        private static final long serialVersionUID = 1;

        EarlyExitError() {
            super("the process exited before it was ready");
        }
    }

    private static String urlOf(String json, String listener) {
        Matcher matcher =
                Pattern.compile("\"" + listener + "\"\\s*:\\s*\"([^\"]+)\"").matcher(json);
        return matcher.find() ? matcher.group(1) : "";
    }
}
