package io.mainstay.keyspace.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.keyspace.api.ChannelReceivers;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.command.KeyspaceCommand.Checkpoint;
import io.mainstay.keyspace.command.KeyspaceCommand.DigestReport;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.KeyspaceCommand.ExecuteWithin;
import io.mainstay.keyspace.command.KeyspaceCommand.Expire;
import io.mainstay.keyspace.command.KeyspaceCommand.Initialize;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.command.KeyspaceCommand.RemoveNamespace;
import io.mainstay.keyspace.command.KeyspaceCommand.RequestSnapshot;
import io.mainstay.keyspace.command.KeyspaceCommand.SetLimit;
import io.mainstay.keyspace.command.KeyspaceCommand.SetNotifyFlags;
import io.mainstay.keyspace.command.KeyspaceCommand.SetPolicy;
import io.mainstay.keyspace.command.KeyspaceCommand.WatchedKey;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Encodes a [KeyspaceCommand] as its type number and its fields.
public final class KeyspaceCommandCodec {
    public static final int LEVEL = FormatLevel.V0_3;

    private static final int EXECUTE = 1;
    private static final int INITIALIZE = 2;
    private static final int EXPIRE = 3;
    private static final int SET_LIMIT = 4;
    private static final int SET_POLICY = 5;
    private static final int SET_NOTIFY_FLAGS = 6;
    private static final int REMOVE_NAMESPACE = 7;
    private static final int CHECKPOINT = 8;
    private static final int DIGEST_REPORT = 9;
    private static final int REQUEST_SNAPSHOT = 10;
    private static final int EXECUTE_WITH_RECEIVERS = 11;
    private static final int EXECUTE_WITHIN = 12;

    private KeyspaceCommandCodec() {}

    public static int levelOf(KeyspaceCommand command) {
        return command instanceof ExecuteWithin ? FormatLevel.V0_4 : LEVEL;
    }

    public static ByteBuffer encode(KeyspaceCommand command) {
        FieldWriter out = new FieldWriter(128);
        switch (command) {
            case Execute execute -> writeWithType(out, execute);
            case ExecuteWithin(long limitBytes, Execute execute) ->
                    writeWithType(out.number(EXECUTE_WITHIN).number(limitBytes), execute);
            case Initialize(long seed0, long seed1, long limitBytes) ->
                    out.number(INITIALIZE).number(seed0).number(seed1).number(limitBytes);
            case Expire(int maxKeys) -> out.number(EXPIRE).number(maxKeys);
            case SetLimit(boolean isAutomatic, long bytes) ->
                    out.number(SET_LIMIT).flag(isAutomatic).number(bytes);
            case SetPolicy(String namespace, int database, EvictionPolicy policy) ->
                    out.number(SET_POLICY).text(namespace).number(database).number(policy.number());
            case SetNotifyFlags(String namespace, int flags) ->
                    out.number(SET_NOTIFY_FLAGS).text(namespace).number(flags);
            case RemoveNamespace(String namespace) -> out.number(REMOVE_NAMESPACE).text(namespace);
            case Checkpoint(long id, boolean isFull, int tieBreaker) ->
                    out.number(CHECKPOINT).number(id).flag(isFull).number(tieBreaker);
            case DigestReport(long checkpoint, int node, long digest) ->
                    out.number(DIGEST_REPORT).number(checkpoint).number(node).number(digest);
            case RequestSnapshot _ -> out.number(REQUEST_SNAPSHOT);
        }
        return out.finish();
    }

    private static void writeWithType(FieldWriter out, Execute execute) {
        if (execute.receivers().isEmpty()) {
            write(out.number(EXECUTE), execute);
            return;
        }
        write(out.number(EXECUTE_WITH_RECEIVERS), execute);
        out.number(execute.receivers().size());
        for (ChannelReceivers each : execute.receivers()) {
            out.bytes(each.channel()).flag(each.isSharded()).number(each.count());
        }
    }

    private static void write(FieldWriter out, Execute execute) {
        out.text(execute.namespace())
                .number(execute.database())
                .flag(execute.isResp3())
                .flag(execute.isReadOnly());
        // The usual quota, none, takes one byte.
        out.number(NamespaceQuota.UNLIMITED - execute.quotaBytes());
        out.flag(execute.isTransaction()).number(execute.watched().size());
        for (WatchedKey watched : execute.watched()) {
            out.number(watched.database()).bytes(watched.key()).number(watched.version());
        }
        out.number(execute.invocations().size());
        for (Invocation invocation : execute.invocations()) {
            out.number(invocation.arguments().size());
            invocation.arguments().forEach(out::bytes);
        }
    }

    public static KeyspaceCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        FieldReader in = new FieldReader(bytes);
        int type = (int) in.number();
        return switch (type) {
            case EXECUTE, EXECUTE_WITH_RECEIVERS -> readExecute(in, type);
            case EXECUTE_WITHIN ->
                    new ExecuteWithin(in.number(), readExecute(in, (int) in.number()));
            case INITIALIZE -> new Initialize(in.number(), in.number(), in.number());
            case EXPIRE -> new Expire((int) in.number());
            case SET_LIMIT -> new SetLimit(in.flag(), in.number());
            case SET_POLICY ->
                    new SetPolicy(
                            in.text(),
                            (int) in.number(),
                            NumberedEnum.of(EvictionPolicy.class, in.number()));
            case SET_NOTIFY_FLAGS -> new SetNotifyFlags(in.text(), (int) in.number());
            case REMOVE_NAMESPACE -> new RemoveNamespace(in.text());
            case CHECKPOINT -> new Checkpoint(in.number(), in.flag(), (int) in.number());
            case DIGEST_REPORT -> new DigestReport(in.number(), (int) in.number(), in.number());
            case REQUEST_SNAPSHOT -> new RequestSnapshot();
            default -> throw new Check.InvariantViolation("unknown keyspace command " + type);
        };
    }

    private static Execute readExecute(FieldReader in, int type) {
        return new Execute(
                in.text(),
                (int) in.number(),
                in.flag(),
                in.flag(),
                NamespaceQuota.UNLIMITED - in.number(),
                in.flag(),
                readList(in, KeyspaceCommandCodec::readWatchedKey),
                readList(in, KeyspaceCommandCodec::readInvocation),
                type == EXECUTE ? List.of() : readList(in, KeyspaceCommandCodec::readReceivers));
    }

    private static WatchedKey readWatchedKey(FieldReader in) {
        return new WatchedKey((int) in.number(), in.bytes(), in.number());
    }

    private static ChannelReceivers readReceivers(FieldReader in) {
        return new ChannelReceivers(in.bytes(), in.flag(), (int) in.number());
    }

    private static Invocation readInvocation(FieldReader in) {
        return new Invocation(readList(in, FieldReader::bytes));
    }

    private static <T> List<T> readList(FieldReader in, Function<FieldReader, T> reader) {
        int count = in.count(1);
        List<T> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            items.add(reader.apply(in));
        }
        return items;
    }
}
