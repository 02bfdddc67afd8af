package io.mainstay.common.setting;

import java.util.Locale;
import java.util.Map;

/// Parses sizes such as `512MiB` and `2g`.
public final class ByteSize {

    private static final Map<String, Integer> SHIFTS =
            Map.of("", 0, "kib", 10, "mib", 20, "gib", 30, "k", 10, "m", 20, "g", 30);

    private ByteSize() {}

    /// @throws NumberFormatException if `text` is not a size
    public static long parse(String text) {
        int end = 0;
        while (end < text.length() && Character.isDigit(text.charAt(end))) {
            end++;
        }
        String suffix = text.substring(end).strip().toLowerCase(Locale.ROOT);
        Integer shift = SHIFTS.get(suffix);
        if (shift == null) {
            throw new NumberFormatException("unknown suffix " + suffix);
        }
        try {
            return Math.multiplyExact(Long.parseLong(text.substring(0, end)), 1L << shift);
        } catch (ArithmeticException tooLarge) {
            throw (NumberFormatException) new NumberFormatException(text).initCause(tooLarge);
        }
    }
}
