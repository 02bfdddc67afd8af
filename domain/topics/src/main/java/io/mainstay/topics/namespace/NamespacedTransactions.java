package io.mainstay.topics.namespace;

import io.mainstay.common.QualifiedName;
import io.mainstay.topics.api.ProducerTransactions;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The transactional ids of one namespace.
record NamespacedTransactions(String namespace, ProducerTransactions cluster)
        implements ProducerTransactions {

    /// A reserved id has a coordinator too, which rejects it.
    @Override
    public int coordinator(String transactionalId) {
        return cluster.coordinator(QualifiedName.of(namespace, transactionalId));
    }

    @Override
    public @Nullable TransactionDescription find(String transactionalId) {
        TransactionDescription stored = cluster.find(StoredNames.of(namespace, transactionalId));
        return stored == null ? null : withPlainName(stored);
    }

    @Override
    public List<TransactionDescription> list() {
        return cluster.list().stream()
                .filter(stored -> QualifiedName.isIn(namespace, stored.name()))
                .map(NamespacedTransactions::withPlainName)
                .toList();
    }

    private static TransactionDescription withPlainName(TransactionDescription stored) {
        return new TransactionDescription(
                QualifiedName.nameOf(stored.name()),
                stored.producer(),
                stored.timeoutMs(),
                stored.state(),
                stored.sinceMs(),
                stored.partitions(),
                stored.groups(),
                stored.endReason(),
                stored.commit());
    }

    @Override
    public CompletableFuture<Boolean> ensureTopic() {
        return cluster.ensureTopic();
    }

    @Override
    public CompletableFuture<Outcome> initProducer(
            String transactionalId, int timeoutMs, Producer expected) {
        return cluster.initProducer(
                StoredNames.of(namespace, transactionalId), timeoutMs, expected);
    }

    @Override
    public CompletableFuture<Outcome> addPartitions(
            String transactionalId,
            Producer producer,
            Collection<Long> partitions,
            Collection<String> groups) {
        return cluster.addPartitions(
                StoredNames.of(namespace, transactionalId), producer, partitions, groups);
    }

    @Override
    public CompletableFuture<Outcome> endTransaction(
            String transactionalId, Producer producer, boolean commit, boolean bumpsEpoch) {
        return cluster.endTransaction(
                StoredNames.of(namespace, transactionalId), producer, commit, bumpsEpoch);
    }

    @Override
    public boolean isCoordinator(String transactionalId) {
        return cluster.isCoordinator(StoredNames.of(namespace, transactionalId));
    }
}
