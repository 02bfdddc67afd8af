package io.mainstay.rocketmq.pop;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Identifies one delivery of a message, at any node. It grants nothing: the user's permissions and the partition are checked with each use.
///
/// @param partition the partition id
/// @param attempt 1 for the first delivery
public record ReceiptHandle(
        long partition, long offset, long receipt, int attempt, boolean isPush) {
    private static final Pattern FORMAT =
            Pattern.compile("([ps])-(\\d{1,18})-(\\d{1,18})-(\\d{1,18})-([1-9]\\d{0,8})");

    /// Returns `null` if the text is not a handle.
    public static @Nullable ReceiptHandle parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        return parts.matches()
                ? new ReceiptHandle(
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        Long.parseLong(parts.group(4)),
                        Integer.parseInt(parts.group(5)),
                        parts.group(1).equals("p"))
                : null;
    }

    @Override
    public String toString() {
        return (isPush ? "p-" : "s-") + partition + "-" + offset + "-" + receipt + "-" + attempt;
    }
}
