package io.mainstay.head.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.keyspace.api.Reply;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// Builds the replies of server commands, and reads their arguments.
final class Replies {
    static final Reply SYNTAX_ERROR = error("syntax error");
    static final Reply NOT_AN_INTEGER = error("value is not an integer or out of range");

    private static final int MAX_KEYWORD_BYTES = 128;

    private Replies() {}

    static Reply error(String message) {
        return new Reply.Failure("ERR " + message);
    }

    static Reply wrongArity(String command) {
        return error("wrong number of arguments for '" + command + "' command");
    }

    static Reply text(String text) {
        return new Reply.Verbatim("txt", text);
    }

    /// @param items replies, integers and strings
    static Reply array(Object... items) {
        return new Reply.Array(convert(items));
    }

    /// @param items alternating keys and values, as in [#array]
    static Reply map(Object... items) {
        return new Reply.MapOf(convert(items));
    }

    private static List<Reply> convert(Object[] items) {
        return Arrays.stream(items)
                .map(
                        item ->
                                switch (item) {
                                    case Reply reply -> reply;
                                    case Number number -> Reply.of(number.longValue());
                                    default -> Reply.bulk((String) item);
                                })
                .toList();
    }

    /// Returns an argument in lower case, and short enough for an error message.
    static String keyword(byte[] argument) {
        return new String(argument, 0, Math.min(argument.length, MAX_KEYWORD_BYTES), ISO_8859_1)
                .toLowerCase(Locale.ROOT);
    }

    /// Returns the arguments from a position on.
    static List<byte[]> from(byte[][] args, int first) {
        return Arrays.asList(args).subList(first, args.length);
    }
}
