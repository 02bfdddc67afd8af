/// Links between the nodes of a cluster, over TCP. Start with [TcpPeerLink].
///
/// A node asks on connections that it opened and answers on those that others opened to it, so
/// nobody has to agree on which of two connections is the one, and what was asked ends with its
/// connection. Frames of the raft groups, calls and files have connections of their own.
///
/// A part that has to ask another node brings a [CallKind], answers on each node and calls:
///
/// ```java
/// link.calls().serve(CallKind.BEATS, (node, beats) -> completedFuture(registry.beat(node, beats)));
///
/// link.calls().call(leader, CallKind.BEATS, beats, Duration.ofSeconds(1))
///         .whenComplete((answer, failure) -> ...);   // on the event loop: short, or handed on
/// ```
/// A failure is a [PeerCallException], whose reason says whether the call may have had an effect.
/// Calls to this node itself go the same way, without a connection.
///
/// What is large is read as a stream, piece by piece, and goes on where it was when a connection
/// ended:
///
/// ```java
/// PeerFiles files = new PeerFiles(link.bulkCalls(), clock, threads);
/// files.serve(CallKind.BACKUP, (node, name, position, target) -> backups.read(name, position, target));
///
/// try (InputStream backup = files.open(node, CallKind.BACKUP, name, Duration.ofSeconds(30))) { ... }
/// ```
/// Who has a certificate of the cluster's authority is let in ([PeerKeys]). Who has none may ask
/// one thing: to join ([JoinClient]).
@NullMarked
package io.mainstay.kernel.peer;

import org.jspecify.annotations.NullMarked;
