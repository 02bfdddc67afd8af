package io.mainstay.it.cluster;

import io.mainstay.testkit.JavaProcess;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/// Simulates a later release: the current program, patched to write a format level that this
/// release does not know.
final class NextRelease {

    private static final Path LEVELS =
            Path.of("..", "kernel/src/main/java/io/mainstay/kernel/group/FormatLevel.java");
    private static final Pattern NEWEST = Pattern.compile("Integer\\.valueOf\\((\\w+)\\)");

    private NextRelease() {}

    /// Builds the patched program and returns its class path.
    ///
    /// @param directory receives the patched class
    static String classpath(Path directory) throws IOException {
        String source = Files.readString(LEVELS);
        if (!NEWEST.matcher(source).find()) {
            throw new IOException(LEVELS + " does not say " + NEWEST);
        }
        Path classes = Files.createDirectories(directory.resolve("next"));
        Path changed = classes.resolve("FormatLevel.java");
        Files.writeString(changed, NEWEST.matcher(source).replaceFirst("$1 + 1"));
        String present = JavaProcess.sameClasspath();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        int exit =
                compiler.run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-d",
                        classes.toString(),
                        "-cp",
                        present,
                        changed.toString());
        if (exit != 0) {
            throw new IOException(changed + " cannot be compiled");
        }
        return classes + File.pathSeparator + present;
    }
}
