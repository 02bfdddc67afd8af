package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The value of `restore --part`.
record PartOption(int number, int count) {
    private static final int MAX_PARTS = 1_000;
    private static final Pattern FORMAT = Pattern.compile("([1-9]\\d{0,3})/(\\d{1,4})");

    static PartOption parse(String value) {
        Matcher fields = FORMAT.matcher(value);
        if (fields.matches()) {
            int number = Integer.parseInt(fields.group(1));
            int count = Integer.parseInt(fields.group(2));
            if (number <= count && count >= 2 && count <= MAX_PARTS) {
                return new PartOption(number, count);
            }
        }
        throw new CliException(
                ExitCode.USAGE,
                "--part must be K/N, with N from 2 to %d and K from 1 to N, not '%s'"
                        .formatted(MAX_PARTS, value));
    }
}
