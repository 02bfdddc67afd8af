package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;

import java.util.List;
import java.util.stream.Stream;

/// Converts between commands and replies and the plain values that tests compare.
public final class PlainCommands {
    private PlainCommands() {}

    public static byte[][] arguments(String... words) {
        return Stream.of(words).map(Bytes::latin1).toArray(byte[][]::new);
    }

    /// Returns a string, a long, a list or null. An error is a string that starts with `-`.
    public static Object valueOf(Reply reply) {
        return switch (reply) {
            case Reply.Status(String text) -> text;
            case Reply.Failure(String message) -> "-" + message;
            case Reply.Int(long value) -> value;
            case Reply.Bulk(byte[] bytes) -> Bytes.latin1(bytes);
            case Reply.Null _, Reply.NullArray _ -> null;
            case Reply.Array(List<Reply> items) ->
                    items.stream().map(PlainCommands::valueOf).toList();
            case Reply.SetOf(List<Reply> items) -> valueOf(new Reply.Array(items));
            case Reply.MapOf(List<Reply> items) -> valueOf(new Reply.Array(items));
            case Reply.Real real -> real.text();
            case Reply.Bool(boolean value) -> value ? 1L : 0L;
            case Reply.BigNumber(String digits) -> digits;
            case Reply.Verbatim(String _, String text) -> text;
            case Reply.ReceiverCount _ -> 0L;
        };
    }
}
