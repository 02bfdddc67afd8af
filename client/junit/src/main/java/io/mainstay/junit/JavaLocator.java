package io.mainstay.junit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds a Java installation that can run the node. The tests themselves may run on an older one.
final class JavaLocator {

    private static final int MIN_VERSION = 25;
    private static final String PROPERTY = "mainstay.test.java-home";
    private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(\\d{1,4})");

    /// Where package managers and IDEs install JDKs; relative to the user's home directory.
    private static final List<String> DIRECTORIES =
            List.of(
                    "/usr/lib/jvm",
                    "/Library/Java/JavaVirtualMachines",
                    "Library/Java/JavaVirtualMachines",
                    ".sdkman/candidates/java",
                    ".jdks",
                    ".gradle/jdks");

    private JavaLocator() {}

    static Path find() throws IOException {
        String configured = System.getProperty(PROPERTY);
        return firstSuitable(configured == null ? candidates() : List.of(Path.of(configured)));
    }

    static Path firstSuitable(List<Path> candidates) throws IOException {
        for (Path candidate : candidates) {
            for (Path home : List.of(candidate, candidate.resolve("Contents/Home"))) {
                if (isSuitable(home)) {
                    return home;
                }
            }
        }
        throw new IllegalStateException(
                "The Mainstay node needs Java %d or later, which is not among %s. Install it, or set the system property %s to its directory"
                        .formatted(MIN_VERSION, candidates, PROPERTY));
    }

    private static List<Path> candidates() throws IOException {
        List<Path> homes = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"))));
        for (var variable : new TreeMap<>(System.getenv()).entrySet()) {
            if (variable.getKey().startsWith("JAVA_HOME")) {
                homes.add(Path.of(variable.getValue()));
            }
        }
        for (String name : DIRECTORIES) {
            Path directory = Path.of(System.getProperty("user.home")).resolve(name);
            if (Files.isDirectory(directory) && Files.isReadable(directory)) {
                try (Stream<Path> entries = Files.list(directory)) {
                    entries.sorted().forEach(homes::add);
                }
            }
        }
        return homes;
    }

    private static boolean isSuitable(Path home) throws IOException {
        Path release = home.resolve("release");
        if (!Files.isReadable(release)) {
            return false;
        }
        Matcher version = VERSION.matcher(Files.readString(release, StandardCharsets.ISO_8859_1));
        return version.find() && Integer.parseInt(version.group(1)) >= MIN_VERSION;
    }
}
