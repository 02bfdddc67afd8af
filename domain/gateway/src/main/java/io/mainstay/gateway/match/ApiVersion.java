package io.mainstay.gateway.match;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An API version, parsed as in Spring Framework 7: `1`, `1.2`, `v1.2.3`. Missing parts are 0.
public record ApiVersion(int major, int minor, int patch) implements Comparable<ApiVersion> {

    private static final Pattern FORMAT =
            Pattern.compile("\\D*(\\d{1,9})(?:\\.(\\d{1,9}))?(?:\\.(\\d{1,9}))?");
    private static final Comparator<ApiVersion> ORDER =
            Comparator.comparingInt(ApiVersion::major)
                    .thenComparingInt(ApiVersion::minor)
                    .thenComparingInt(ApiVersion::patch);

    /// @return `null` if the string is not a version
    public static @Nullable ApiVersion of(String text) {
        Matcher matcher = FORMAT.matcher(text.strip());
        return matcher.matches()
                ? new ApiVersion(number(matcher, 1), number(matcher, 2), number(matcher, 3))
                : null;
    }

    private static int number(Matcher matcher, int group) {
        String digits = matcher.group(group);
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    @Override
    public int compareTo(ApiVersion other) {
        return ORDER.compare(this, other);
    }
}
