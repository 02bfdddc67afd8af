package io.mainstay.cli.redis;

import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;

/// The outcome of an import so far.
final class RedisImportReport {

    private static final int MAX_LISTED_KEYS = 20;
    private static final int MAX_NAME_CHARACTERS = 200;

    final Set<String> warnings = new TreeSet<>();
    final StringBuilder failures = new StringBuilder();
    long copiedKeys;
    long keptKeys;
    long failedKeys;

    void fail(String key, @Nullable String reason) {
        if (++failedKeys <= MAX_LISTED_KEYS) {
            byte[] name =
                    key.substring(0, Math.min(key.length(), MAX_NAME_CHARACTERS))
                            .getBytes(StandardCharsets.ISO_8859_1);
            failures.append("\n  ")
                    .append(
                            TextTable.text(
                                    new String(name, StandardCharsets.UTF_8) + ": " + reason));
        }
    }
}
