package io.mainstay.keyspace.service;

import io.mainstay.common.FieldWriter;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.view.ImportCodec;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.NamespaceData;
import io.mainstay.keyspace.view.ScriptCache;
import io.mainstay.keyspace.view.StringValue;
import io.mainstay.server.golden.GoldenFormat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// Gives the server's tests log entries of the keyspace, and access to a node's replica.
public final class KeyspaceInternals {
    /// Creates a value of each type.
    public static final List<KeyspaceCommand> EXAMPLES =
            List.of(
                    new KeyspaceCommand.Initialize(3, 5, 1 << 20),
                    new KeyspaceCommand.SetPolicy("default", 1, EvictionPolicy.ALLKEYS_LRM),
                    command("SET string value EX 100000"),
                    command("HSET hash field value"),
                    command("SADD set a b"),
                    command("ZADD zset 1.5 a -2 b"),
                    command("RPUSH list a b"),
                    command("XADD stream * field value"),
                    command("XGROUP CREATE stream group 0"),
                    command("XREADGROUP GROUP group consumer STREAMS stream >"),
                    new KeyspaceCommand.SetMaster(1),
                    new KeyspaceCommand.SetPolicy("default", 0, EvictionPolicy.ALLKEYS_LFU),
                    command("FUNCTION LOAD #!lua\tname=library\nredis.register_function('f',type)"),
                    new KeyspaceCommand.SetSubscribers(
                            new KeyspaceCommand.NodeRun(1, 7),
                            1,
                            List.of(
                                    new KeyspaceCommand.SubscriberCount(
                                            "default",
                                            SubscriptionKind.PATTERN,
                                            new byte[] {'*'},
                                            2))),
                    pop(1, "BLPOP empty 0"),
                    pop(2, "BZPOPMIN zset 0"),
                    pop(3, "BRPOPLPUSH later list 0"),
                    pop(4, "XREADGROUP GROUP group other BLOCK 0 COUNT 2 STREAMS stream >"),
                    command("RPUSH later a"),
                    new KeyspaceCommand.RetainSlots("default", 2, SlotSet.ALL.highest(12_000)),
                    new KeyspaceCommand.BeginImport("shop", 3),
                    new KeyspaceCommand.ImportChunk("shop", 21, 0, importedRecords(), true),
                    new KeyspaceCommand.FinishImport(
                            "shop",
                            21,
                            SlotSet.ALL.highest(9),
                            500,
                            0,
                            Collections.nCopies(
                                    RedisCommands.DATABASES, EvictionPolicy.VOLATILE_TTL)),
                    new KeyspaceCommand.BeginImport("shop", 5),
                    new KeyspaceCommand.ImportChunk("shop", 24, 0, importedRecords(), true),
                    new KeyspaceCommand.ImportChunk("shop", 24, 1, new byte[] {1, 0}, false));

    public static final List<GoldenFormat<?>> PEER_FORMATS =
            List.of(
                    GoldenFormat.of(
                            "peer/keyspace-shard-request",
                            ShardRequest.class,
                            ShardRequest.CODEC::encode,
                            ShardRequest.CODEC::decode),
                    GoldenFormat.of(
                            "peer/keyspace-shard-event",
                            ShardEvent.class,
                            ShardEvent.CODEC::encode,
                            ShardEvent.CODEC::decode),
                    GoldenFormat.of(
                            "peer/keyspace-description",
                            CopiedDescription.class,
                            CopiedDescription.CODEC::encode,
                            CopiedDescription.CODEC::decode));

    private KeyspaceInternals() {}

    private static byte[] importedRecords() {
        FieldWriter out = new FieldWriter(64);
        for (byte[] key : PlainCommands.arguments("kept", "deleted")) {
            ImportCodec.writePut(
                    1, new KeyEntry(key, 0, StringValue.of(key), 0, 1, 5), 1L << 50, out, _ -> {});
        }
        ImportCodec.writeDelete(1, Bytes.latin1("deleted"), out);
        ImportCodec.writeScripts(
                NamespaceData.EMPTY.withScripts(
                        ScriptCache.EMPTY.with("sha", Bytes.latin1("return 1"), true)),
                out,
                _ -> {});
        ByteBuffer bytes = out.finish();
        return Arrays.copyOf(bytes.array(), bytes.limit());
    }

    private static KeyspaceCommand pop(long ticket, String words) {
        return new KeyspaceCommand.Pop(
                new KeyspaceCommand.NodeRun(1, 7), ticket, false, Long.MAX_VALUE, command(words));
    }

    private static KeyspaceCommand.Execute command(String words) {
        return new KeyspaceCommand.Execute(
                "default",
                0,
                false,
                false,
                NamespaceQuota.UNLIMITED,
                false,
                List.of(),
                List.of(KeyspaceCommand.Invocation.of(PlainCommands.arguments(words.split(" ")))));
    }

    /// Applies a command on one replica only.
    public static void corrupt(KeyspaceService service, String words) {
        KeyspaceReplica replica = ((KeyspaceServer) service).home.replica();
        replica.group.runWithApplyPaused(
                () -> replica.machine.apply(0, replica.view().timeMs(), command(words)));
    }
}
