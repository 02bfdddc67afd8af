package io.mainstay.it.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds the program at an earlier commit of this repository. A build takes minutes.
public final class EarlierBuild {

    private static final Path REPOSITORY = Path.of("..");
    private static final long MINUTES = 15;

    private EarlierBuild() {}

    /// Builds the commit and returns its class path.
    ///
    /// @param directory receives the sources and classes
    public static String classpath(Path directory, String commit)
            throws IOException, InterruptedException {
        Path sources = Files.createDirectories(directory.resolve("earlier"));
        Path archive = directory.resolve("earlier.tar");
        run(REPOSITORY, directory, "git", "archive", "-o", archive.toString(), commit);
        run(sources, directory, "tar", "xf", archive.toString());
        run(
                sources,
                directory,
                "mvn",
                "-B",
                "-q",
                "-DskipTests",
                "-Dtests.compile.skip=true",
                "-pl",
                "server",
                "-am",
                "package");
        Path built = sources.resolve("server/target");
        try (Stream<Path> own = Files.list(built);
                Stream<Path> others = Files.list(built.resolve("lib"))) {
            return Stream.concat(own, others)
                    .map(Path::toString)
                    .filter(name -> name.endsWith(".jar"))
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    private static void run(Path where, Path directory, String... command)
            throws IOException, InterruptedException {
        Path log = directory.resolve("earlier.log");
        Process process =
                new ProcessBuilder(command)
                        .directory(where.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        if (!process.waitFor(MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException(List.of(command) + " failed: " + Files.readString(log));
        }
    }
}
