package io.mainstay.configuration.api;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;

/// A pattern for the directories of a Git repository, as in Config Server's `search-paths`: `*`
/// matches within a name, and `**` matches any number of directories.
public record SearchPath(List<String> names) {

    private static final List<String> PLACEHOLDERS =
            List.of("{application}", "{profile}", "{label}");

    /// Replaces the placeholders, whose values may have slashes or colons.
    public static SearchPath of(String pattern, String application, String profile, String label) {
        String text =
                pattern.replace("{application}", application)
                        .replace("{profile}", profile)
                        .replace("{label}", label);
        return new SearchPath(
                Arrays.stream(text.split("[/:]", -1))
                        .filter(name -> !name.isEmpty() && !name.equals("."))
                        .toList());
    }

    /// Returns the pattern for all requests.
    public static SearchPath ofAny(String pattern) {
        return of(pattern, "*", "*", "*");
    }

    public static boolean isValid(String pattern) {
        String rest = PLACEHOLDERS.stream().reduce(pattern, (text, each) -> text.replace(each, ""));
        return !rest.matches(".*[{}?].*") && !ofAny(pattern).names.contains("..");
    }

    /// @param directory names that each end with a colon
    public boolean matches(String directory) {
        List<String> actual = directory.isEmpty() ? List.of() : List.of(directory.split(":"));
        // As in Spring, `config/**` does not match `config` itself.
        boolean isBase =
                actual.size() < names.size() && actual.equals(names.subList(0, actual.size()));
        return !isBase
                && matches(
                        names.size(),
                        actual.size(),
                        at -> names.get(at).equals("**"),
                        (at, index) -> matchesName(names.get(at), actual.get(index)));
    }

    private static boolean matchesName(String pattern, String name) {
        return matches(
                pattern.length(),
                name.length(),
                at -> pattern.charAt(at) == '*',
                (at, index) -> pattern.charAt(at) == name.charAt(index));
    }

    /// Backtracks only to the last wildcard, so a client's name cannot cause exponential work.
    private static boolean matches(
            int patternSize,
            int size,
            IntPredicate isWildcard,
            BiPredicate<Integer, Integer> isSame) {
        int at = 0;
        int wildcard = -1;
        int resume = 0;
        for (int index = 0; index < size; ) {
            if (at < patternSize && isWildcard.test(at)) {
                wildcard = at++;
                resume = index;
            } else if (at < patternSize && isSame.test(at, index)) {
                at++;
                index++;
            } else if (wildcard >= 0) {
                at = wildcard + 1;
                index = ++resume;
            } else {
                return false;
            }
        }
        while (at < patternSize && isWildcard.test(at)) {
            at++;
        }
        return at == patternSize;
    }
}
