package io.mainstay.kernel.cluster;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Identifies one node's share of a backup that is restored onto several nodes.
///
/// @param number 1 to `count`. Part 1 starts the new cluster, and the others join it
/// @param backup identifies the backup and its division; one line, which appears in messages
@Encoded
@Since(FormatLevel.V0_4)
public record RestorePart(int number, int count, String backup) {
    private static final Pattern FORMAT = Pattern.compile("(\\d{1,4})/(\\d{1,4}) (.+)");

    /// Reads the result of [#format]. Returns null for any other string.
    static @Nullable RestorePart parse(String formatted) {
        Matcher fields = FORMAT.matcher(formatted);
        return fields.matches()
                ? new RestorePart(
                        Integer.parseInt(fields.group(1)),
                        Integer.parseInt(fields.group(2)),
                        fields.group(3))
                : null;
    }

    String format() {
        return label() + " " + backup;
    }

    /// Returns the part as the operator writes it, such as `2/5`.
    public String label() {
        return number + "/" + count;
    }

    public boolean isFirst() {
        return number == 1;
    }
}
