package io.mainstay.server;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/// Finds the Java sources of the server and its clients, for checks that class files do not
/// support.
public final class MainSources {

    static final Path CLIENTS = Path.of("..", "client");

    private static final List<String> MODULES =
            List.of("common", "platform", "kernel", "domain", "head", "server", "client");

    private MainSources() {}

    /// Returns the server's classes, nested ones included, whose source file contains the text.
    public static List<Class<?>> classesThatMention(String text)
            throws IOException, ClassNotFoundException {
        List<Class<?>> found = new ArrayList<>();
        for (Path file : all()) {
            if (!file.startsWith(CLIENTS)
                    && !file.endsWith("package-info.java")
                    && Files.readString(file).contains(text)) {
                String name = file.toString().replaceAll(".*/src/main/java/|\\.java$", "");
                ClassLoader loader = MainSources.class.getClassLoader();
                found.addAll(
                        List.of(
                                Class.forName(name.replace('/', '.'), false, loader)
                                        .getNestMembers()));
            }
        }
        return found;
    }

    /// Returns all files below `src/main/java`, sorted. Skips build output, which changes
    /// meanwhile.
    public static List<Path> all() throws IOException {
        List<Path> found = new ArrayList<>();
        for (String module : MODULES) {
            Files.walkFileTree(
                    Path.of("..", module),
                    new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult preVisitDirectory(
                                Path directory, BasicFileAttributes attributes) {
                            return directory.endsWith("target") || directory.endsWith("src/test")
                                    ? FileVisitResult.SKIP_SUBTREE
                                    : FileVisitResult.CONTINUE;
                        }

                        @Override
                        public FileVisitResult visitFile(
                                Path file, BasicFileAttributes attributes) {
                            if (file.toString().endsWith(".java")) {
                                found.add(file);
                            }
                            return FileVisitResult.CONTINUE;
                        }
                    });
        }
        return found.stream().sorted().toList();
    }
}
