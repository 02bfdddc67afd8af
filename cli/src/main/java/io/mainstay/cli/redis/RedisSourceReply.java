package io.mainstay.cli.redis;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import java.util.List;

/// A reply of the Redis that is being imported. Reading an error reply throws it.
///
/// @param scalar empty for an array and for nil
record RedisSourceReply(String scalar, List<RedisSourceReply> elements, boolean isError) {

    static final RedisSourceReply NIL = new RedisSourceReply("", List.of(), false);

    void check() {
        if (isError) {
            throw new CliException(
                    scalar.matches("(NOAUTH|WRONGPASS|NOPERM) .*")
                            ? ExitCode.AUTH
                            : ExitCode.FAILED,
                    "Redis responded: " + TextTable.text(scalar));
        }
    }

    String text() {
        check();
        return scalar;
    }

    long number() {
        return Long.parseLong(text());
    }

    List<RedisSourceReply> items() {
        check();
        return elements;
    }

    List<String> texts() {
        return items().stream().map(RedisSourceReply::text).toList();
    }

    /// Returns a value from alternating names and values; empty if it is missing or nil.
    String field(String name) {
        for (int i = 0; i + 1 < items().size(); i += 2) {
            if (elements.get(i).text().equals(name)) {
                return elements.get(i + 1).text();
            }
        }
        return "";
    }
}
