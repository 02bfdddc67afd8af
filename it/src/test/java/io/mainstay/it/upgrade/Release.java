package io.mainstay.it.upgrade;

import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.testkit.tools.TestTools;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The releases whose data must open, and their programs.
public enum Release {
    V0_2_0("0.2.0", "ee71b888", FormatLevel.TOOLS),
    V0_3_0("0.3.0", "84f87a79e", FormatLevel.V0_3),
    V0_4_0("0.4.0", "ef538bd82", FormatLevel.V0_4);

    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final Path BUILDS = REPOSITORY.resolve(".build/releases");
    private static final long BUILD_TIMEOUT_MINUTES = 15;

    private final String version;
    private final String commit;
    private final int formatLevel;

    Release(String version, String commit, int formatLevel) {
        this.version = version;
        this.commit = commit;
        this.formatLevel = formatLevel;
    }

    /// Returns the only release from which a cluster can be upgraded node by node.
    public static Release latest() {
        return List.of(values()).getLast();
    }

    public int formatLevel() {
        return formatLevel;
    }

    /// Returns the name of a test resource that this release has written.
    String resource(String file) {
        return "/release-" + version + "/" + file;
    }

    /// Returns the class path of the release. The first caller builds it from the git history,
    /// which takes minutes; callers in other JVMs wait for that build.
    public String classpath() throws IOException, InterruptedException {
        return classpath(version, commit);
    }

    /// Like [#classpath], for the first release, which had no clusters.
    static String firstClasspath() throws IOException, InterruptedException {
        return classpath("0.1.0", "aff6185");
    }

    private static synchronized String classpath(String version, String commit)
            throws IOException, InterruptedException {
        Path sources = Files.createDirectories(BUILDS.resolve(version));
        try (FileChannel lock =
                FileChannel.open(
                        sources.resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(sources.resolve("built"))) {
                build(sources, commit);
                Files.createFile(sources.resolve("built"));
            }
        }
        Path target = sources.resolve("server/target");
        return target + "/*" + File.pathSeparator + target + "/lib/*";
    }

    /// Checks out the commit in a repository of its own, because the build records the commit id.
    private static void build(Path sources, String commit)
            throws IOException, InterruptedException {
        String git = TestTools.require("git");
        run(sources, git, "init", "-q");
        run(sources, git, "fetch", "-q", REPOSITORY.toString(), "HEAD");
        run(sources, git, "checkout", "-q", "-f", commit);
        run(
                sources,
                "mvn -B -q -DskipTests -Dtests.compile.skip=true -pl server -am package"
                        .split(" "));
    }

    private static void run(Path directory, String... command)
            throws IOException, InterruptedException {
        Path log = directory.resolve("build.log");
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        if (!process.waitFor(BUILD_TIMEOUT_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException(List.of(command) + " failed: " + Files.readString(log));
        }
    }
}
