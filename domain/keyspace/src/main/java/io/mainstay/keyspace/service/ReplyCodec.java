package io.mainstay.keyspace.service;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.state.CommandOutcome;

import java.util.List;

/// Encodes a [Reply] for another node: the character of its RESP3 type, then its content.
final class ReplyCodec {
    /// Keeps only the reply.
    static final FieldCodec<CommandOutcome> OUTCOME =
            FieldCodec.ofFields(
                    (out, outcome) -> write(out, outcome.reply()),
                    in -> CommandOutcome.of(read(in)));

    private ReplyCodec() {}

    static void write(FieldWriter out, Reply reply) {
        switch (reply) {
            case Reply.Status(String text) -> out.number('+').text(text);
            case Reply.Failure(String message) -> out.number('-').text(message);
            case Reply.Int(long value) -> out.number(':').number(value);
            case Reply.Bulk(byte[] bytes) -> out.number('$').bytes(bytes);
            case Reply.Null _ -> out.number('_').flag(false);
            case Reply.NullArray _ -> out.number('_').flag(true);
            case Reply.Array(List<Reply> items) -> writeAll(out.number('*'), items);
            case Reply.SetOf(List<Reply> items) -> writeAll(out.number('~'), items);
            case Reply.MapOf(List<Reply> items) -> writeAll(out.number('%'), items);
            case Reply.Real(double value) -> out.number(',').number(Double.doubleToLongBits(value));
            case Reply.Bool(boolean value) -> out.number('#').flag(value);
            case Reply.BigNumber(String digits) -> out.number('(').text(digits);
            case Reply.Verbatim(String format, String text) ->
                    out.number('=').text(format).text(text);
            case Reply.ReceiverCount(Bytes channel, boolean isSharded) ->
                    out.number('>').bytes(channel.array()).flag(isSharded);
        }
    }

    private static void writeAll(FieldWriter out, List<Reply> items) {
        out.count(items.size());
        for (Reply item : items) {
            write(out, item);
        }
    }

    static Reply read(FieldReader in) {
        int type = (int) in.number();
        return switch (type) {
            case '+' -> new Reply.Status(in.text());
            case '-' -> new Reply.Failure(in.text());
            case ':' -> Reply.of(in.number());
            case '$' -> new Reply.Bulk(in.bytes());
            case '_' -> in.flag() ? Reply.NULL_ARRAY : Reply.NULL;
            case '*' -> new Reply.Array(in.list(() -> read(in)));
            case '~' -> new Reply.SetOf(in.list(() -> read(in)));
            case '%' -> new Reply.MapOf(in.list(() -> read(in)));
            case ',' -> new Reply.Real(Double.longBitsToDouble(in.number()));
            case '#' -> new Reply.Bool(in.flag());
            case '(' -> new Reply.BigNumber(in.text());
            case '=' -> new Reply.Verbatim(in.text(), in.text());
            case '>' -> new Reply.ReceiverCount(new Bytes(in.bytes()), in.flag());
            default -> throw new Check.InvariantViolation("unknown type of reply: " + type);
        };
    }
}
