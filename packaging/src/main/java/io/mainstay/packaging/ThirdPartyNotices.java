package io.mainstay.packaging;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Collects the licenses and notices of the packaged libraries into one text.
///
/// Takes the files that a jar contains, and its lines in `src/main/licenses/dependencies.txt`.
final class ThirdPartyNotices {

    static final String FILE = "THIRD-PARTY-NOTICES";

    private static final String TABLE = "dependencies.txt";
    private static final String RULE = "=".repeat(100);
    private static final Predicate<String> IS_NOTICE =
            Pattern.compile(
                            "(?i)(META-INF/(.*/)?)?[\\w.-]*(licen[sc]e|notice)[\\w.-]*(?<!\\.class)")
                    .asMatchPredicate();
    private static final String INTRODUCTION =
            """
            Mainstay includes the following libraries in lib/. Each is listed with its license, or with
            the license files that it contains; the texts follow. The Java runtime has its notices in
            runtime/legal.

            """;

    private ThirdPartyNotices() {}

    private record Row(String prefix, String license, String project) {}

    /// Returns the text for the jars in `lib`.
    ///
    /// @throws IOException if the license of a jar is unknown
    static String of(Path checkout, Path lib) throws IOException {
        Path licenses = checkout.resolve("packaging/src/main/licenses");
        List<Row> table = table(licenses.resolve(TABLE));
        StringBuilder list = new StringBuilder(INTRODUCTION);
        Set<String> standard = new TreeSet<>();
        // Titles keyed by text, because related jars contain the same files.
        Map<String, List<String>> contained = new LinkedHashMap<>();
        for (Path jar : thirdPartyJars(lib)) {
            String name = jar.getFileName().toString();
            List<Row> rows = table.stream().filter(row -> name.startsWith(row.prefix())).toList();
            Map<String, String> files = noticesIn(jar);
            if (rows.isEmpty()
                    && files.keySet().stream().noneMatch(file -> file.matches("(?i).*licen.*"))) {
                throw new IOException(
                        name + " contains no license: add a line to " + licenses.resolve(TABLE));
            }
            list.append(name).append('\n');
            for (Row row : rows) {
                list.append("    ")
                        .append(row.license())
                        .append(": ")
                        .append(row.project())
                        .append('\n');
                standard.add(row.license());
            }
            files.forEach(
                    (file, text) -> {
                        list.append("    ").append(file).append('\n');
                        contained
                                .computeIfAbsent(text, _ -> new ArrayList<>())
                                .add(name + ": " + file);
                    });
        }
        for (String license : standard) {
            Path file =
                    license.equals("Apache-2.0")
                            ? checkout.resolve("LICENSE")
                            : licenses.resolve(license + ".txt");
            list.append(section(license, Files.readString(file)));
        }
        contained.forEach((text, titles) -> list.append(section(String.join("\n", titles), text)));
        return list.toString();
    }

    private static String section(String title, String text) {
        return String.join("\n", "", RULE, title, RULE, text.stripTrailing(), "");
    }

    private static List<Row> table(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" \\| ", 3))
                .map(columns -> new Row(columns[0], columns[1], columns[2]))
                .toList();
    }

    private static List<Path> thirdPartyJars(Path lib) throws IOException {
        try (Stream<Path> files = Files.list(lib)) {
            return files.filter(
                            file -> file.getFileName().toString().matches("(?!mainstay-).*\\.jar"))
                    .sorted()
                    .toList();
        }
    }

    private static Map<String, String> noticesIn(Path jar) throws IOException {
        Map<String, String> texts = new LinkedHashMap<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry :
                    zip.stream().filter(each -> IS_NOTICE.test(each.getName())).toList()) {
                texts.put(
                        entry.getName(),
                        new String(
                                zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return texts;
    }
}
