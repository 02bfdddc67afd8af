package io.mainstay.coordination.state;

import io.mainstay.common.NamespaceName;

import java.util.TreeSet;

/// One session in the state machine.
final class SessionState {

    final long id;
    final byte[] password;
    int timeoutMs;

    /// The number of connections that have owned the session. Writes from an older generation are
    /// rejected.
    int generation;

    /// The namespace of the session's ephemeral znodes and locks.
    String namespace = NamespaceName.DEFAULT;

    /// Paths of the session's ephemeral znodes. Rebuilt from the tree after a restore.
    final TreeSet<String> ephemerals = new TreeSet<>();

    SessionState(long id, byte[] password, int timeoutMs, int generation) {
        this.id = id;
        this.password = password;
        this.timeoutMs = timeoutMs;
        this.generation = generation;
    }
}
