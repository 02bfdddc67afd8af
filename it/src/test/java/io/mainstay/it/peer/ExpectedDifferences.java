package io.mainstay.it.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks the differences from a peer against a list in the resource directory
/// `expected-differences`. An unlisted difference fails, and so does an entry that matched none.
///
/// ```
/// Open: a reason, which may continue
/// on further lines.
///     a difference, in which * stands for any text
///     ? a difference that does not occur in every run
/// ```
///
/// A reason begins with `Intended:`, with `Open:` for a defect, or with `Setup:` if the test cannot
/// give both servers the same conditions. Lines that begin with `#` are comments. A difference
/// counts for the first entry that matches it. Thread-safe.
public final class ExpectedDifferences {

    private static final Pattern REASON = Pattern.compile("(Intended|Open|Setup): \\S.*");

    private record Line(String text, Pattern pattern, boolean isIntermittent) {
        static Line parse(String line) {
            boolean isIntermittent = line.startsWith("? ");
            String text = isIntermittent ? line.substring(2) : line;
            String regex =
                    Stream.of(text.split("\\*", -1))
                            .map(Pattern::quote)
                            .collect(Collectors.joining(".*"));
            return new Line(text, Pattern.compile(regex, Pattern.DOTALL), isIntermittent);
        }
    }

    private final String name;
    private final List<Line> entries = new ArrayList<>();
    private final Set<Line> matched = new HashSet<>();
    private final Map<String, String> unlisted = new TreeMap<>();

    ExpectedDifferences(String name, String list) {
        this.name = name;
        boolean hasReason = false;
        for (String line : list.lines().filter(one -> !one.startsWith("#")).toList()) {
            hasReason = !line.isBlank() && (hasReason || REASON.matcher(line).matches());
            if (!hasReason && !line.isBlank()) {
                throw new IllegalArgumentException("No reason in %s for: %s".formatted(name, line));
            }
            if (hasReason && line.startsWith(" ")) {
                entries.add(Line.parse(line.strip()));
            }
        }
    }

    /// @param name the list's file name without `.txt`
    public static ExpectedDifferences load(String name) {
        String resource = "/expected-differences/" + name + ".txt";
        try (InputStream in = ExpectedDifferences.class.getResourceAsStream(resource)) {
            return new ExpectedDifferences(
                    resource,
                    new String(Objects.requireNonNull(in, resource).readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void record(String difference) {
        record(difference, "");
    }

    /// @param details shown if the difference is not listed
    public synchronized void record(String difference, String details) {
        find(difference)
                .ifPresentOrElse(
                        matched::add, () -> unlisted.putIfAbsent(oneLine(difference), details));
    }

    public boolean isListed(String difference) {
        return find(difference).isPresent();
    }

    private Optional<Line> find(String difference) {
        String text = oneLine(difference);
        return entries.stream().filter(entry -> entry.pattern.matcher(text).matches()).findFirst();
    }

    private static String oneLine(String text) {
        return text.strip().replace("\r", "\\r").replace("\n", "\\n");
    }

    /// Fails unless the recorded differences are exactly the listed ones.
    public void verify() {
        verify(_ -> true);
    }

    /// Like [#verify()], after a part of the comparison.
    ///
    /// @param wasCompared selects the entries that must have occurred, by their text
    public synchronized void verify(Predicate<String> wasCompared) {
        StringBuilder problems = new StringBuilder();
        unlisted.forEach(
                (difference, details) ->
                        problems.append("new: ")
                                .append(difference)
                                .append('\n')
                                .append(details.indent(8)));
        for (Line entry : entries) {
            if (!entry.isIntermittent && !matched.contains(entry) && wasCompared.test(entry.text)) {
                problems.append("gone: ").append(entry.text).append('\n');
            }
        }
        if (!problems.isEmpty()) {
            throw new AssertionError("The differences are not those in " + name + ":\n" + problems);
        }
    }
}
