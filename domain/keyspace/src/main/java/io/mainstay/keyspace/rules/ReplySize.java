package io.mainstay.keyspace.rules;

import io.mainstay.keyspace.api.Reply;

import java.util.List;

/// Estimates the encoded size of a reply.
public final class ReplySize {

    private static final int HEADER_BYTES = 8;

    private ReplySize() {}

    public static long of(Reply reply) {
        return HEADER_BYTES
                + switch (reply) {
                    case Reply.Bulk bulk -> bulk.bytes().length;
                    case Reply.Status status -> status.text().length();
                    case Reply.Int _, Reply.Real _, Reply.ReceiverCount _ -> Long.BYTES;
                    case Reply.Null _, Reply.NullArray _, Reply.Bool _ -> 0;
                    case Reply.Array array -> sum(array.items());
                    case Reply.SetOf set -> sum(set.items());
                    case Reply.MapOf map -> sum(map.items());
                    case Reply.Failure failure -> failure.message().length();
                    case Reply.BigNumber number -> number.digits().length();
                    case Reply.Verbatim verbatim -> verbatim.text().length();
                };
    }

    private static long sum(List<Reply> items) {
        long bytes = 0;
        for (Reply item : items) {
            bytes += of(item);
        }
        return bytes;
    }
}
