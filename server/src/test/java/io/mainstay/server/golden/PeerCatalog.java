package io.mainstay.server.golden;

import io.mainstay.common.codec.Codec;
import io.mainstay.common.table.Table;
import io.mainstay.coordination.service.CoordinationFormats;
import io.mainstay.head.gateway.GatewayFormats;
import io.mainstay.kernel.cluster.JoinFormats;
import io.mainstay.kernel.group.LargeCommandFormats;
import io.mainstay.kernel.group.RaftFormats;
import io.mainstay.kernel.group.SegmentFormats;
import io.mainstay.kernel.group.SnapshotTransferFormats;
import io.mainstay.kernel.peer.LinkFormats;
import io.mainstay.kernel.peer.PeerFileFormats;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.keyspace.service.KeyspaceInternals;
import io.mainstay.kv.api.ConsulSession;
import io.mainstay.messaging.queue.remote.SessionFormats;
import io.mainstay.server.MainSources;
import io.mainstay.server.backup.BackupFormats;
import io.mainstay.server.health.NodeFormats;
import io.mainstay.transactions.service.TransactionFormats;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Every format that is not a state machine's: peer frames, and values stored inside other formats.
///
/// Package-private codecs are listed by a class in their own package. A `static` [RpcMethod], [Table] or
/// [Query] is found without being listed.
final class PeerCatalog {

    private PeerCatalog() {}

    static List<GoldenFormat<?>> all() throws Exception {
        List<GoldenFormat<?>> all = new ArrayList<>();
        all.addAll(LinkFormats.ALL);
        all.addAll(PeerFileFormats.ALL);
        all.addAll(JoinFormats.all());
        all.addAll(RaftFormats.ALL);
        all.addAll(SnapshotTransferFormats.ALL);
        all.addAll(SegmentFormats.ALL);
        all.addAll(LargeCommandFormats.ALL);
        all.addAll(SessionFormats.ALL);
        all.add(MqttExamples.REPLY);
        all.add(RegistryExamples.REPLY);
        all.add(format("stored/consul-session", ConsulSession.class, ConsulSession.CODEC));
        all.addAll(CoordinationFormats.ALL);
        all.addAll(GatewayFormats.ALL);
        all.addAll(KeyspaceInternals.PEER_FORMATS);
        all.addAll(NodeFormats.ALL);
        all.addAll(BackupFormats.ALL);
        List<Field> fields = new ArrayList<>(List.of(CoordinationFormats.class.getFields()));
        for (Class<?> type : MainSources.classesThatMention("RpcMethod<")) {
            fields.addAll(List.of(type.getDeclaredFields()));
        }
        for (Field field : fields) {
            if (Modifier.isStatic(field.getModifiers()) && field.getType() == RpcMethod.class) {
                field.setAccessible(true);
                RpcMethod<?, ?> call = (RpcMethod<?, ?>) field.get(null);
                Type[] types =
                        ((ParameterizedType) field.getGenericType()).getActualTypeArguments();
                all.add(format(request(call.number()), types[0], call.requestCodec()));
                all.add(
                        format(
                                "peer/call-" + call.number() + "-response",
                                types[1],
                                call.responseCodec()));
            }
        }
        all.addAll(queries());
        all.addAll(tables());
        all.addAll(TransactionFormats.ALL);
        return all;
    }

    private static List<GoldenFormat<?>> queries() throws Exception {
        List<GoldenFormat<?>> all = new ArrayList<>();
        for (Class<?> type : MainSources.classesThatMention("Query<")) {
            for (Field field : type.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers()) && field.getType() == Query.class) {
                    field.setAccessible(true);
                    Query<?, ?, ?> query = (Query<?, ?, ?>) field.get(null);
                    Type[] types =
                            ((ParameterizedType) field.getGenericType()).getActualTypeArguments();
                    String name =
                            "peer/query-%d-%d".formatted(query.machine().number(), query.number());
                    all.add(format(name + "-request", types[1], query.requestCodec()));
                    all.add(format(name + "-response", types[2], query.responseCodec()));
                }
            }
        }
        return all;
    }

    private static List<GoldenFormat<?>> tables() throws Exception {
        List<GoldenFormat<?>> all = new ArrayList<>();
        for (Class<?> type : MainSources.classesThatMention("Table.of(")) {
            for (Field field : type.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers()) && field.getType() == Table.class) {
                    field.setAccessible(true);
                    all.add(rows((Table<?>) field.get(null)));
                }
            }
        }
        return all;
    }

    private static <V extends Record & Table.Row> GoldenFormat<V> rows(Table<V> table) {
        Codec<V> codec = table.codec();
        return new GoldenFormat<>(
                "stored/table-" + table.number(),
                table.type(),
                codec::encode,
                (_, bytes) -> codec.decode(bytes),
                codec::levelOf,
                List.of(table.example()),
                Set.of());
    }

    static String request(int number) {
        return "peer/call-" + number + "-request";
    }

    private static <T> GoldenFormat<T> format(String name, Type type, Codec<T> form) {
        return GoldenFormat.generic(name, type, form::encode, form::decode);
    }
}
