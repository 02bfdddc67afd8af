package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.NamespaceDescription;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.view.ClusterClients;

import java.util.LinkedHashMap;
import java.util.Map;

/// Describes a namespace from the latest view of a local replica.
record ReplicaDescription(KeyspaceNode node, String namespace) implements NamespaceDescription {
    @Override
    public String keyspaceEvents() {
        return NotifyFlags.format(node.view().keyspace().namespace(namespace).notifyFlags());
    }

    @Override
    public EvictionPolicy evictionPolicy(int database) {
        return node.view().memory().policyOf(new DatabaseId(namespace, database));
    }

    @Override
    public Map<String, Integer> subscriberCounts(SubscriptionKind kind) {
        ClusterClients clients = node.view().clients();
        if (!clients.hasLevel6()) {
            return node.channels.counts(namespace, kind);
        }
        Map<String, Integer> counts = new LinkedHashMap<>();
        clients.subscribers()
                .rowsOf(namespace, kind)
                .forEach(row -> counts.merge(Bytes.latin1(row.name()), row.count(), Integer::sum));
        return counts;
    }

    @Override
    public int subscriberCount(SubscriptionKind kind, byte[] name) {
        ClusterClients clients = node.view().clients();
        return clients.hasLevel6()
                ? clients.subscribers().count(namespace, kind, name)
                : node.channels.subscribersOf(
                        new ChannelTable.Name(namespace, kind, new Bytes(name)));
    }
}
