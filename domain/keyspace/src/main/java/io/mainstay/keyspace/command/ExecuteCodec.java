package io.mainstay.keyspace.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.keyspace.api.ChannelReceivers;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.command.KeyspaceCommand.WatchedKey;

import java.util.List;

/// Encodes an [Execute]. The usual values take little space: no quota is one byte, and no receivers none.
public final class ExecuteCodec {

    static final int PLAIN = 1;
    static final int WITH_RECEIVERS = 11;

    private static final FieldCodec<WatchedKey> WATCHED = FieldCodec.of(WatchedKey.class);
    private static final FieldCodec<Invocation> INVOCATION = FieldCodec.of(Invocation.class);
    private static final FieldCodec<ChannelReceivers> RECEIVERS =
            FieldCodec.of(ChannelReceivers.class);

    private ExecuteCodec() {}

    public static void write(FieldWriter out, Execute execute) {
        out.number(execute.receivers().isEmpty() ? PLAIN : WITH_RECEIVERS);
        out.text(execute.namespace())
                .number(execute.database())
                .flag(execute.isResp3())
                .flag(execute.isReadOnly());
        out.number(NamespaceQuota.UNLIMITED - execute.quotaBytes()).flag(execute.isTransaction());
        WATCHED.writeAll(out, execute.watched());
        INVOCATION.writeAll(out, execute.invocations());
        if (!execute.receivers().isEmpty()) {
            RECEIVERS.writeAll(out, execute.receivers());
        }
    }

    public static Execute read(FieldReader in, int tag) {
        return new Execute(
                in.text(),
                (int) in.number(),
                in.flag(),
                in.flag(),
                NamespaceQuota.UNLIMITED - in.number(),
                in.flag(),
                WATCHED.readAll(in),
                INVOCATION.readAll(in),
                tag == PLAIN ? List.of() : RECEIVERS.readAll(in));
    }
}
