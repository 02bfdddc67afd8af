package io.mainstay.transactions.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.blocks.ExpiringMap;
import io.mainstay.server.golden.GoldenFormat;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.command.TableReply;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.state.ArchivedOutcome;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/// The package-private formats of transactions, for the golden-byte tests.
public final class TransactionFormats {
    private static final ExpiringMap.Sizing SMALL = new ExpiringMap.Sizing(8, 8, 2);

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    reply("transactions", TransactionReply.class, TransactionReply.CODEC),
                    reply(
                            "row-locks",
                            RowLocks.LockOutcome.class,
                            FieldCodec.of(RowLocks.LockOutcome.class)),
                    GoldenFormat.of(
                            "stored/archived-outcome",
                            ArchivedOutcome.class,
                            ArchivedOutcome.CODEC::encode,
                            ArchivedOutcome.CODEC::decode),
                    GoldenFormat.of(
                                    "stored/expiring-map",
                                    String.class,
                                    TransactionFormats::writeMap,
                                    TransactionFormats::readMap)
                            .withExamples(List.of("outcome")),
                    reply("jobs", TableReply.class, TableReply.CODEC),
                    reply("message-topics", TableReply.class, TableReply.CODEC));

    private TransactionFormats() {}

    private static <T> GoldenFormat<T> reply(String machine, Class<T> type, Codec<T> codec) {
        return GoldenFormat.of("peer/reply-" + machine, type, codec::encode, codec::decode);
    }

    /// Writes a map with two levels and a memtable, which the snapshot samples are too small for.
    private static ByteBuffer writeMap(String value) {
        ExpiringMap map = new ExpiringMap(BlockStore.NONE, SMALL);
        for (int i = 0; i < 9; i++) {
            map.put("gid" + i, i, FieldCodec.TEXT.encode(value));
        }
        FieldWriter out = new FieldWriter(FieldWriter.TYPICAL_BYTES);
        map.write(out, () -> {}, true);
        return out.finish();
    }

    private static String readMap(ByteBuffer bytes) {
        ExpiringMap map = new ExpiringMap(BlockStore.NONE, SMALL);
        map.read(new FieldReader(bytes));
        return FieldCodec.TEXT.decode(Objects.requireNonNull(map.get("gid0")).value());
    }
}
