package io.mainstay.keyspace.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.RedisNumbers;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The arguments of a command, with its name at index 0. A malformed or missing argument throws
/// the [CommandException] that Redis replies with.
public record Arguments(byte[][] raw) {

    public static final String NOT_AN_INTEGER = "value is not an integer or out of range";
    public static final String NOT_A_FLOAT = "value is not a valid float";

    private static final int MAX_WORD_BYTES = 128;

    public int count() {
        return raw.length;
    }

    public boolean has(int index) {
        return index < raw.length;
    }

    /// Returns the command's name in lower case.
    public String name() {
        return text(0).toLowerCase(Locale.ROOT);
    }

    /// Returns the first argument, which is the key of most commands.
    public byte[] key() {
        return raw[1];
    }

    public byte[] bytes(int index) {
        if (!has(index)) {
            throw CommandException.syntax();
        }
        return raw[index];
    }

    public List<byte[]> from(int index) {
        return range(index, raw.length);
    }

    public List<byte[]> range(int from, int to) {
        return Arrays.asList(raw).subList(from, to);
    }

    public String text(int index) {
        return Bytes.latin1(bytes(index));
    }

    /// Returns the start of an argument, for an error message.
    public String excerpt(int index) {
        return new String(bytes(index), 0, Math.min(raw[index].length, MAX_WORD_BYTES), ISO_8859_1);
    }

    /// Returns a keyword with its ASCII letters in upper case.
    public String option(int index) {
        byte[] word = Arrays.copyOf(bytes(index), Math.min(raw[index].length, MAX_WORD_BYTES));
        for (int i = 0; i < word.length; i++) {
            if (word[i] >= 'a' && word[i] <= 'z') {
                word[i] = (byte) (word[i] - 'a' + 'A');
            }
        }
        return Bytes.latin1(word);
    }

    /// Returns whether an argument is the first of two allowed keywords.
    public boolean isFirstOf(int index, String first, String second) {
        String option = option(index);
        if (!option.equals(first) && !option.equals(second)) {
            throw CommandException.syntax();
        }
        return option.equals(first);
    }

    /// Returns whether there is an argument at `index`, which must be the last and be `keyword`.
    public boolean endsWith(int index, String keyword) {
        requireAtMost(index + 1);
        return has(index) && isFirstOf(index, keyword, keyword);
    }

    public void requireAtMost(int count) {
        if (raw.length > count) {
            throw CommandException.syntax();
        }
    }

    public void requireArity(boolean isValid) {
        if (!isValid) {
            throw CommandException.wrongArity(name());
        }
    }

    public CommandException subcommandSyntaxError() {
        return CommandException.of(
                "unknown subcommand or wrong number of arguments for '%s'. Try %s HELP."
                        .formatted(excerpt(1), option(0)));
    }

    public long integer(int index) {
        return integer(index, NOT_AN_INTEGER);
    }

    public long integer(int index, String error) {
        return atLeast(index, Long.MIN_VALUE, error);
    }

    public long atLeast(int index, long min, String error) {
        Long value = RedisNumbers.parseLong(bytes(index));
        if (value == null || value < min) {
            throw CommandException.of(error);
        }
        return value;
    }

    public long nonNegative(int index) {
        return atLeast(index, 0, "value is out of range, must be positive");
    }

    public long between(int index, long min, long max) {
        long value = integer(index);
        if (value < min || value > max) {
            throw CommandException.of(
                    "value is out of range, value must between " + min + " and " + max);
        }
        return value;
    }

    public double real(int index, String error) {
        double value = RedisNumbers.parseDouble(bytes(index));
        if (Double.isNaN(value)) {
            throw CommandException.of(error);
        }
        return value;
    }
}
