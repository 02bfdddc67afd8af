package io.mainstay.transactions.service;

import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.server.golden.GoldenFormat;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.command.TableReply;
import io.mainstay.transactions.command.TransactionReply;

import java.util.List;

/// The package-private formats of transactions, for the golden-byte tests.
public final class TransactionFormats {
    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    reply("transactions", TransactionReply.class, TransactionReply.CODEC),
                    reply(
                            "row-locks",
                            RowLocks.LockOutcome.class,
                            FieldCodec.of(RowLocks.LockOutcome.class)),
                    reply("jobs", TableReply.class, TableReply.CODEC),
                    reply("message-topics", TableReply.class, TableReply.CODEC));

    private TransactionFormats() {}

    private static <T> GoldenFormat<T> reply(String machine, Class<T> type, Codec<T> codec) {
        return GoldenFormat.of("peer/reply-" + machine, type, codec::encode, codec::decode);
    }
}
