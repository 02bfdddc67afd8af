package io.mainstay.head.http.redis;

import io.mainstay.head.http.router.ByteText;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;

import java.util.List;

/// Prints a reply in the layout of `redis-cli`, up to a limit on its length and depth.
final class RedisReplyFormatter {

    private static final int MAX_CHARS = 64 << 10;
    private static final int MAX_INDENT = 120;

    private final StringBuilder text = new StringBuilder();
    private boolean truncated;

    private RedisReplyFormatter() {}

    static RedisReplyJson format(Reply reply) {
        RedisReplyFormatter formatter = new RedisReplyFormatter();
        formatter.append(reply, 0);
        return new RedisReplyJson(
                formatter.text.toString(), reply instanceof Reply.Failure, formatter.truncated);
    }

    private void append(Reply reply, int indent) {
        switch (reply) {
            case Reply.Array array -> appendItems(array.items(), indent);
            case Reply.SetOf set -> appendItems(set.items(), indent);
            case Reply.MapOf map -> appendItems(map.items(), indent);
            case Reply.Bulk bulk -> appendQuoted(bulk.bytes());
            case Reply.Real real -> appendQuoted(Bytes.latin1(real.text()));
            case Reply.BigNumber number -> appendQuoted(Bytes.latin1(number.digits()));
            case Reply.Verbatim verbatim -> appendQuoted(Bytes.latin1(verbatim.text()));
            case Reply.Status status -> text.append(encode(Bytes.latin1(status.text())));
            case Reply.Failure failure ->
                    text.append("(error) ").append(encode(Bytes.latin1(failure.message())));
            case Reply.Int number -> text.append("(integer) ").append(number.value());
            case Reply.Bool flag -> text.append("(integer) ").append(flag.value() ? 1 : 0);
            case Reply.Null _, Reply.NullArray _ -> text.append("(nil)");
            case Reply.ReceiverCount _ -> text.append("OK");
        }
    }

    private void appendItems(List<Reply> items, int indent) {
        if (items.isEmpty()) {
            text.append("(empty array)");
        }
        String numbering = "%" + Integer.toString(items.size()).length() + "s) ";
        for (int i = 0; i < items.size(); i++) {
            truncated |= text.length() >= MAX_CHARS || indent > MAX_INDENT;
            if (truncated) {
                return;
            }
            if (i > 0) {
                text.append('\n').repeat(' ', indent);
            }
            String number = numbering.formatted(i + 1);
            text.append(number);
            append(items.get(i), indent + number.length());
        }
    }

    /// Escapes so that the result can be pasted into a command.
    private void appendQuoted(byte[] bytes) {
        String escaped = encode(bytes).replaceAll("\"|\\\\(?!x\\p{XDigit}{2})", "\\\\$0");
        text.append('"').append(escaped).append(truncated ? "" : "\"");
    }

    private String encode(byte[] bytes) {
        int room = Math.max(0, MAX_CHARS - text.length());
        truncated |= bytes.length > room;
        return ByteText.encode(bytes, room);
    }
}
