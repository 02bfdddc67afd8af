package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.NamespaceDescription;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.state.DatabaseId;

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
        Map<String, Integer> counts = new LinkedHashMap<>();
        node.view()
                .clients()
                .subscribers()
                .rowsOf(namespace, kind)
                .forEach(row -> counts.merge(Bytes.latin1(row.name()), row.count(), Integer::sum));
        return counts;
    }

    @Override
    public int subscriberCount(SubscriptionKind kind, byte[] name) {
        return node.view().clients().subscribers().count(namespace, kind, name);
    }
}
