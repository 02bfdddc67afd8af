package io.mainstay.head.seata;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Expands a Seata lock key, `table:key,key;table:key`, into one `table:key` name per row.
final class LockKeyParser {

    static final int MAX_ROWS = 250_000;

    /// The limit for all names together. Each name repeats its table, so the request size does not
    /// bound the total.
    private static final int MAX_TOTAL_CHARS = 16 << 20;

    /// The limit for one name, which must fit into a log entry.
    private static final int MAX_NAME_CHARS = 250_000;

    private static final Pattern TABLE = Pattern.compile("[^;]+");
    private static final Pattern KEY = Pattern.compile("[^,]+");

    private LockKeyParser() {}

    /// @throws IllegalArgumentException if a limit is exceeded
    static List<String> parse(String text) {
        List<String> rows = new ArrayList<>();
        long chars = 0;
        for (Matcher tables = TABLE.matcher(text); tables.find(); ) {
            String table = tables.group();
            int colon = table.indexOf(':');
            Matcher keys = KEY.matcher(table).region(colon + 1, table.length());
            while (colon > 0 && keys.find()) {
                String row = table.substring(0, colon + 1) + keys.group();
                chars += row.length();
                if (rows.size() == MAX_ROWS
                        || chars > MAX_TOTAL_CHARS
                        || row.length() > MAX_NAME_CHARS) {
                    throw new IllegalArgumentException(
                            "Too many rows in one local transaction: the limits are %d rows, %d characters per row name and %d characters in total"
                                    .formatted(MAX_ROWS, MAX_NAME_CHARS, MAX_TOTAL_CHARS));
                }
                rows.add(row);
            }
        }
        return rows;
    }
}
