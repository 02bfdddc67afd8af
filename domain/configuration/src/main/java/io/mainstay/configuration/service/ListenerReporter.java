package io.mainstay.configuration.service;

import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.ListenerReport;
import io.mainstay.configuration.service.DocumentListenerTable.ClientVersion;
import io.mainstay.configuration.view.DocumentEntry;
import io.mainstay.configuration.view.DocumentView;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Collects the listeners of a document from all nodes. Thread-safe.
final class ListenerReporter {
    private static final int MAX_CLIENTS_PER_NODE = 1_000;

    /// @param total includes the clients that were left out
    @Encoded
    record NodeListeners(List<ClientVersion> clients, int total) {}

    private static final FieldCodec<ClientVersion> CLIENT_CODEC =
            FieldCodec.of(ClientVersion.class);

    static final RpcMethod<DocumentKey, NodeListeners> LISTENERS =
            new RpcMethod<>(
                    RpcMethod.Numbers.DOCUMENT_LISTENERS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    DocumentKey.CODEC,
                    FieldCodec.of(NodeListeners.class));

    private final DocumentListenerTable table;
    private final Supplier<DocumentView> views;
    private final DocumentService.Cluster cluster;

    ListenerReporter(
            DocumentListenerTable table,
            Supplier<DocumentView> views,
            DocumentService.Cluster cluster) {
        this.table = table;
        this.views = views;
        this.cluster = cluster;
        cluster.rpc().serve(LISTENERS, (_, key, done) -> done.accept(local(key)));
    }

    void collect(DocumentKey key, Consumer<ListenerReport> done) {
        cluster.rpc()
                .callAll(
                        LISTENERS,
                        key,
                        all -> done.accept(merge(key, all.byNode(), all.unresponsive())));
    }

    private NodeListeners local(DocumentKey key) {
        DocumentEntry entry = views.get().entry(key);
        List<ClientVersion> all = new ArrayList<>(table.clientsOf(key));
        all.sort(Comparator.comparing(one -> has(one, entry.resolve(one.client()))));
        List<ClientVersion> listed = new ArrayList<>();
        FieldWriter encoded = new FieldWriter(256);
        for (ClientVersion one : all) {
            CLIENT_CODEC.write(encoded, one);
            if (listed.size() == MAX_CLIENTS_PER_NODE
                    || encoded.bytesWritten() > PeerRpc.MAX_BYTES / 2) {
                break;
            }
            listed.add(one);
        }
        return new NodeListeners(listed, all.size());
    }

    private ListenerReport merge(
            DocumentKey key, Map<Integer, NodeListeners> byNode, Set<Integer> unreachable) {
        DocumentEntry entry = views.get().entry(key);
        Map<String, Long> revisionByMd5 = new HashMap<>();
        for (Document version : entry.history()) {
            if (version.operation() != Document.Operation.REMOVE) {
                revisionByMd5.putIfAbsent(version.md5(), version.revision());
            }
        }
        List<ListenerReport.Entry> clients = new ArrayList<>();
        int total = 0;
        for (Map.Entry<Integer, NodeListeners> node : byNode.entrySet()) {
            String name = cluster.nodeNames().apply(node.getKey());
            total += node.getValue().total();
            for (ClientVersion one : node.getValue().clients()) {
                Document expected = entry.resolve(one.client());
                boolean isCurrent = has(one, expected);
                long revision =
                        isCurrent && expected != null
                                ? expected.revision()
                                : revisionByMd5.getOrDefault(one.md5(), 0L);
                String gray = DocumentEntry.slotOf(expected == null ? null : expected.gray());
                clients.add(
                        new ListenerReport.Entry(
                                name, one.client(), one.md5(), revision, isCurrent, gray));
            }
        }
        clients.sort(Comparator.comparing(ListenerReport.Entry::isCurrent));
        return new ListenerReport(
                clients,
                total,
                unreachable.stream().map(cluster.nodeNames()::apply).sorted().toList());
    }

    private static boolean has(ClientVersion client, @Nullable Document version) {
        return client.md5().equals(version == null ? "" : version.md5());
    }
}
