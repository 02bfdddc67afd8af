package io.mainstay.testkit;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// An AOT cache of loaded and linked classes, like the one that `./mainstay` creates. It halves the
/// CPU time of starting a node or a command, and the tests start about a hundred.
///
/// The first caller creates it at the path in the system property `mainstay.start-cache`. There is
/// no cache if the property is not set, or if the class path contains directories, which the JVM
/// cannot cache.
public final class AotStartCache {
    private static final String PROPERTY = "mainstay.start-cache";
    private static final Duration CREATE_TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> FLAGS = flags(JavaProcess.sameClasspath());

    private AotStartCache() {}

    /// Returns the JVM flags for a Mainstay program that runs with [JavaProcess#sameClasspath()];
    /// empty without a cache.
    public static List<String> flags() {
        return FLAGS;
    }

    private static List<String> flags(String classpath) {
        String path = System.getProperty(PROPERTY, "");
        if (path.isEmpty()) {
            return List.of();
        }
        Path cache = Path.of(path);
        try {
            FileTime newest = newestJarTime(classpath);
            if (newest == null
                    || !isUpToDate(cache, newest) && !createIfStale(cache, classpath, newest)) {
                return List.of();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot prepare the start cache " + cache, e);
        }
        // Most methods of the training run are used once, so compiling them ahead is a waste. The
        // classes outside the cache are verified by the tests that load them in their own JVM.
        return List.of(
                "-XX:AOTCache=" + cache,
                "-Xlog:aot*=off",
                "-Xlog:cds*=off",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTReplayTraining",
                "-XX:-BytecodeVerificationRemote");
    }

    /// Returns the modification time of the newest jar; null if the class path contains
    /// directories.
    private static @Nullable FileTime newestJarTime(String classpath) throws IOException {
        FileTime newest = FileTime.fromMillis(0);
        for (String entry : classpath.split(File.pathSeparator)) {
            Path file = Path.of(entry);
            if (Files.isDirectory(file)) {
                return null;
            }
            if (Files.exists(file) && Files.getLastModifiedTime(file).compareTo(newest) > 0) {
                newest = Files.getLastModifiedTime(file);
            }
        }
        return newest;
    }

    private static boolean isUpToDate(Path cache, FileTime newest) throws IOException {
        return Files.exists(cache) && Files.getLastModifiedTime(cache).compareTo(newest) > 0;
    }

    /// Creates the cache, or waits for another JVM that is already creating it.
    private static boolean createIfStale(Path cache, String classpath, FileTime newest)
            throws IOException {
        Path directory = cache.toAbsolutePath().getParent();
        if (directory != null) {
            Files.createDirectories(directory);
        }
        Path lock = cache.resolveSibling(cache.getFileName() + ".lock");
        try (FileChannel channel =
                FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.lock();
            return isUpToDate(cache, newest) || create(cache, classpath);
        }
    }

    private static boolean create(Path cache, String classpath) throws IOException {
        Path output = cache.resolveSibling(cache.getFileName() + ".new");
        List<String> flags = new ArrayList<>(NodeProcess.FLAGS);
        flags.add(NodeProcess.C1_ONLY_FLAG);
        flags.add("-XX:AOTCacheOutput=" + output);
        Path log = cache.resolveSibling(cache.getFileName() + ".log");
        Files.deleteIfExists(log);
        try (JavaProcess trainingRun =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "start cache training run",
                                JavaProcess.sameJava(),
                                flags,
                                classpath,
                                NodeProcess.MAIN,
                                List.of("doctor", "--warm-up"),
                                log))) {
            Conditions.await("the start cache", CREATE_TIMEOUT, () -> !trainingRun.isAlive());
            if (trainingRun.exitCode() != 0 || !Files.exists(output)) {
                System.out.println(
                        "No start cache was created, so nodes start more slowly: "
                                + trainingRun.log());
                return false;
            }
        }
        Files.move(output, cache, StandardCopyOption.REPLACE_EXISTING);
        return true;
    }
}
