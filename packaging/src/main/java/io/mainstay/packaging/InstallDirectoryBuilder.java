package io.mainstay.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/// Lays out the program as it is installed: `bin`, `lib` and `runtime`, a Java of its own with the modules that it needs.
final class InstallDirectoryBuilder {

    /// Beside what the classes name: agents, the tools that look into a JVM, DNS for netty, JMX from outside.
    private static final String MODULES =
            "java.instrument,java.logging,java.management,java.naming,java.net.http,java.security.jgss,java.security.sasl,java.sql,java.xml,"
                    + "jdk.jcmd,jdk.jfr,jdk.management,jdk.management.agent,jdk.naming.dns,jdk.unsupported,jdk.zipfs";

    private InstallDirectoryBuilder() {}

    /// @param sources folder with `bin` and `make-caches`
    /// @param server the server's jar; what its manifest names lies beside it in `lib`
    /// @param jdk makes the runtime
    /// @param to does not exist yet
    static void build(Path sources, Path server, Path jdk, Path to) throws IOException {
        Path lib = Files.createDirectories(to.resolve("lib"));
        Path dependencies = server.resolveSibling("lib");
        copy(server, lib);
        for (String jar : classPath(server)) {
            copy(dependencies.resolve(jar), lib);
        }
        Path bin = Files.createDirectories(to.resolve("bin"));
        for (Path file : children(sources.resolve("bin"))) {
            copy(file, bin);
        }
        ExternalCommandRunner.run(
                jdk.resolve("bin/jlink").toString(),
                "--add-modules",
                MODULES,
                "--strip-debug",
                "--no-header-files",
                "--no-man-pages",
                // Archives are compressed as a whole, and a start does not unpack.
                "--compress",
                "zip-0",
                "--output",
                to.resolve("runtime").toString());
        try (Stream<Path> files = Files.walk(to)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.setLastModifiedTime(file, FileTime.from(TarWriter.MODIFIED_TIME));
            }
        }
        ExternalCommandRunner.run("sh", sources.resolve("make-caches").toString(), to.toString());
    }

    private static List<String> classPath(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            String names = manifest.getMainAttributes().getValue("Class-Path");
            return List.of(names.split(" "));
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return new ArrayList<>(files.toList());
        }
    }

    private static void copy(Path file, Path directory) throws IOException {
        Files.copy(
                file,
                directory.resolve(file.getFileName()),
                java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
    }
}
