package io.mainstay.keyspace.api;

/// An effect of a command on other connections. Every replica derives the same events.
public sealed interface KeyspaceEvent {

    String namespace();

    /// A message from PUBLISH or SPUBLISH, or a keyspace notification.
    record Message(String namespace, Bytes channel, Bytes payload, boolean isSharded)
            implements KeyspaceEvent {}

    /// Commands that are blocked on the key may be able to complete.
    record KeyReady(String namespace, int database, Bytes key) implements KeyspaceEvent {}

    /// The database was flushed or swapped, which counts as [KeyReady] for all its keys.
    record DatabaseReplaced(String namespace, int database) implements KeyspaceEvent {}
}
