package io.mainstay.topics.api;

/// The transaction that a produce or offset commit request refers to.
///
/// @param addsPartition whether the write adds its partition to the transaction, as in version 2 of
///     Kafka's transaction protocol; otherwise the producer must have added it before
public record TransactionalWrite(String transactionalId, boolean addsPartition) {}
