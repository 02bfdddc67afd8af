package io.mainstay.server.migrate.project;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;
import io.mainstay.configuration.properties.FileTextDecoder;
import io.mainstay.configuration.properties.PropertiesParser;
import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.configuration.properties.PropertyLimits;
import io.mainstay.configuration.properties.YamlFlattener;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lists and reads the files of a project within limits. It follows no symbolic link, and skips
/// hidden directories, build output and tests. Errors are [CliException]s that name the file.
public final class ProjectFiles {
    public static final int MAX_TEXT_BYTES = 4 << 20;
    private static final int MAX_FILES = 200_000;
    public static final PropertyLimits LIMITS = new PropertyLimits(100_000, 16 << 20, "");
    private static final Set<String> BUILD_OUTPUT = Set.of("target", "build", "out", "bin");

    private final Path root;
    private final List<Path> excluded;
    private final MigrationReport report;
    private final SortedSet<Path> files = new TreeSet<>();
    private final List<Path> unread = new ArrayList<>();

    /// @param excluded paths relative to the directory
    public ProjectFiles(Path directory, List<Path> excluded, MigrationReport report) {
        if (!Files.isDirectory(directory)) {
            throw new CliException(ExitCode.USAGE, directory + " is not a directory");
        }
        this.report = report;
        try {
            root = directory.toRealPath();
            this.excluded = excluded.stream().map(path -> root.resolve(path).normalize()).toList();
            for (Path path : this.excluded) {
                if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                    throw new CliException(
                            ExitCode.USAGE, "--exclude: " + path + " does not exist");
                }
            }
            Files.walkFileTree(root, new Lister());
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, "cannot list " + directory + ": " + e, e);
        }
    }

    private final class Lister extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String name = lowerName(directory);
            boolean isSkipped =
                    name.startsWith(".")
                            || name.equals("node_modules")
                            || directory.endsWith("src/test")
                            || excluded.contains(directory)
                            || (BUILD_OUTPUT.contains(name)
                                    && Files.isDirectory(directory.resolveSibling("src")));
            return isSkipped && !directory.equals(root)
                    ? FileVisitResult.SKIP_SUBTREE
                    : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (excluded.contains(file) || lowerName(file).startsWith("._")) {
                return FileVisitResult.CONTINUE;
            }
            if (attributes.isRegularFile()) {
                files.add(file);
            } else if (attributes.isSymbolicLink()) {
                unread.add(file);
                report.add(Section.NOT_MOVED, "Symbolic links, which are not followed", name(file));
            }
            if (files.size() + unread.size() > MAX_FILES) {
                throw new CliException(
                        ExitCode.USAGE,
                        "%s has more than %d files: leave directories out with --exclude"
                                .formatted(root, MAX_FILES));
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) {
            unread.add(file);
            report.add(Section.NOT_MOVED, "Paths that cannot be read", name(file));
            return FileVisitResult.CONTINUE;
        }
    }

    public Path root() {
        return root;
    }

    public boolean contains(Path file) {
        return files.contains(file);
    }

    /// Returns the files whose name, in lower case, matches a regular expression.
    public List<Path> named(String regex) {
        Pattern pattern = Pattern.compile(regex);
        return files.stream().filter(file -> pattern.matcher(lowerName(file)).matches()).toList();
    }

    /// Returns the files at or below a path.
    public List<Path> below(Path path) {
        return files.tailSet(path).stream()
                .takeWhile(file -> file.toString().startsWith(path.toString()))
                .filter(file -> file.startsWith(path))
                .toList();
    }

    /// Returns the source files of a module, without its tests.
    public List<Path> sources(Path module) {
        return below(module.resolve("src/main")).stream()
                .filter(file -> lowerName(file).matches(".*\\.(java|kt|groovy|scala)"))
                .toList();
    }

    /// Returns whether a path below a directory is a link, unreadable or excluded.
    public boolean hasUnreadBelow(Path directory) {
        return Stream.concat(unread.stream(), excluded.stream())
                .anyMatch(path -> path.startsWith(directory) || directory.startsWith(path));
    }

    /// Returns the modules whose build is a link, unreadable or excluded.
    public List<Path> unreadModules() {
        return Stream.concat(unread.stream(), excluded.stream())
                .filter(ProjectFiles::isOrHasBuild)
                .toList();
    }

    private static boolean isOrHasBuild(Path path) {
        return Stream.of("pom.xml", "build.gradle", "build.gradle.kts")
                .anyMatch(name -> path.endsWith(name) || Files.exists(path.resolve(name)));
    }

    /// Returns the path as messages show it.
    public String name(Path file) {
        return (file.startsWith(root) && !file.equals(root) ? root.relativize(file) : file)
                .toString();
    }

    public static String lowerName(Path file) {
        return String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
    }

    public static Path directoryOf(Path file) {
        return Objects.requireNonNull(file.getParent());
    }

    public byte[] bytes(Path file, int maxBytes) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw invalid(
                        file,
                        0,
                        "the file exceeds the limit of " + QuantityFormatter.bytes(maxBytes));
            }
            return bytes;
        } catch (IOException e) {
            throw invalid(file, 0, "cannot read the file: " + e);
        }
    }

    /// Returns the content without a byte order mark, and with `\n` between the lines. Properties are
    /// ISO 8859-1, as Spring Boot reads them. So are sources, which are searched only for ASCII names.
    public String text(Path file) {
        boolean isLatin1 =
                lowerName(file).matches(".*\\.(properties|java|kts?|groovy|scala|gradle|xml)");
        return decode(file, bytes(file, MAX_TEXT_BYTES), isLatin1 ? ISO_8859_1 : UTF_8);
    }

    /// Like [#text], for a file that becomes a document. Those are UTF-8 in every format.
    public String document(Path file) {
        return decode(file, bytes(file, MAX_TEXT_BYTES), UTF_8);
    }

    String decode(Path file, byte[] bytes, Charset declared) {
        try {
            return FileTextDecoder.decode(bytes, declared);
        } catch (PropertyFileException e) {
            throw invalid(file, e);
        }
    }

    public static List<List<PropertyEntry>> parse(String text, boolean isProperties)
            throws PropertyFileException {
        return isProperties
                ? PropertiesParser.readStrippingUnicodeSpaces(text, LIMITS)
                : YamlFlattener.readVerbatimKeys(text, LIMITS);
    }

    /// Reads a file of `key=value` lines; the last value of a key wins.
    public Map<String, String> properties(Path file) {
        Map<String, String> values = new LinkedHashMap<>();
        try {
            for (List<PropertyEntry> document : parse(text(file), true)) {
                document.forEach(entry -> values.put(entry.key(), entry.rawValue().strip()));
            }
        } catch (PropertyFileException e) {
            throw invalid(file, e);
        }
        return values;
    }

    CliException invalid(Path file, PropertyFileException cause) {
        return invalid(file, cause.line(), String.valueOf(cause.getMessage()));
    }

    /// @param line 0 for none
    public CliException invalid(Path file, int line, String message) {
        return new CliException(
                ExitCode.USAGE,
                TextTable.printableMessage(
                                name(file) + (line > 0 ? ":" + line : "") + ": " + message)
                        + "\ncorrect the file, or leave it out with --exclude");
    }
}
