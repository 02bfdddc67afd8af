/// TCP links between the nodes of a cluster. Start with [TcpPeerLink].
///
/// A node sends requests on connections that it opened, and responds on connections that others
/// opened to it. Two nodes therefore never have to agree on one of two connections, and a pending
/// request fails with its connection. Raft frames, calls and file transfers use separate
/// connections.
///
/// A component that calls other nodes defines a [CallKind], serves it on each node, and calls it:
///
/// ```java
/// link.calls().serve(CallKind.VITALS, (node, request) -> completedFuture(vitals.encode()));
///
/// link.calls().call(leader, CallKind.VITALS, request, Duration.ofSeconds(1))
///         .whenComplete((response, failure) -> ...);   // on the event loop: must not block
/// ```
/// A failure is a [PeerCallException], whose reason says whether the call may have had an effect.
/// Calls to the local node use the same API, without a connection.
///
/// Large data is read as a stream of chunks, which resumes after a lost connection:
///
/// ```java
/// PeerFileTransfer files = new PeerFileTransfer(link.bulkCalls(), clock, threads);
/// files.serve(kind, (node, name, position, target) -> backups.read(name, position, target));
///
/// try (InputStream backup = files.open(node, kind, name, Duration.ofSeconds(30))) { ... }
/// ```
/// Peers authenticate with a certificate from the cluster CA ([PeerKeys]). A node without one can
/// only use the join lane ([JoinClient]).
@NullMarked
package io.mainstay.kernel.peer;

import org.jspecify.annotations.NullMarked;
