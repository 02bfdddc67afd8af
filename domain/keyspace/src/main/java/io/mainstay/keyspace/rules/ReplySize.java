package io.mainstay.keyspace.rules;

import io.mainstay.keyspace.api.Reply;

import java.util.List;

/// Estimates the size of a reply.
public final class ReplySize {

    private static final int HEADER_BYTES = 8;
    private static final int OBJECT_BYTES = 48;

    private ReplySize() {}

    /// Returns the encoded size.
    public static long of(Reply reply) {
        return of(reply, HEADER_BYTES);
    }

    public static long inHeap(Reply reply) {
        return of(reply, OBJECT_BYTES);
    }

    private static long of(Reply reply, int overheadBytes) {
        return overheadBytes
                + switch (reply) {
                    case Reply.Bulk bulk -> bulk.bytes().length;
                    case Reply.Status status -> status.text().length();
                    case Reply.Int _, Reply.Real _, Reply.ReceiverCount _ -> Long.BYTES;
                    case Reply.Null _, Reply.NullArray _, Reply.Bool _ -> 0;
                    case Reply.Array array -> sum(array.items(), overheadBytes);
                    case Reply.SetOf set -> sum(set.items(), overheadBytes);
                    case Reply.MapOf map -> sum(map.items(), overheadBytes);
                    case Reply.Failure failure -> failure.message().length();
                    case Reply.BigNumber number -> number.digits().length();
                    case Reply.Verbatim verbatim -> verbatim.text().length();
                };
    }

    private static long sum(List<Reply> items, int overheadBytes) {
        long bytes = 0;
        for (Reply item : items) {
            bytes += of(item, overheadBytes);
        }
        return bytes;
    }
}
