package io.mainstay.transactions.service;

import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.server.golden.GoldenFormat;
import io.mainstay.transactions.api.JobOutcome;
import io.mainstay.transactions.api.MessageTopicOutcome;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.TransactionOutcome;

import java.util.List;

/// The package-private formats of transactions, for the golden-byte tests.
public final class TransactionFormats {
    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    reply("transactions", TransactionOutcome.class, ReplyCodecs.TRANSACTION),
                    reply("row-locks", RowLocks.LockOutcome.class, ReplyCodecs.LOCK),
                    reply("jobs", JobOutcome.class, ReplyCodecs.JOB),
                    reply("message-topics", MessageTopicOutcome.class, ReplyCodecs.TOPIC));

    private TransactionFormats() {}

    private static <T> GoldenFormat<T> reply(
            String machine, Class<T> type, RpcMethod.Codec<T> codec) {
        return GoldenFormat.of("peer/reply-" + machine, type, codec::write, codec::read);
    }
}
