/// Sessions of streaming clients. One connection per process holds the leases of all its instances.
///
/// A [RegistrySession] outlives its connection by a grace period, in which the client may
/// reconnect. After that its instances are evicted immediately, because a connection closed by the
/// client's machine is evidence that the process died. Missing heartbeats are handled by the
/// leases, as for any other client.
///
/// Sessions are soft state of this node. After a node restart the client opens a new session, and
/// instances that it registers again unchanged are kept as they are. Start with
/// [RegistrySessionManager].
@NullMarked
package io.mainstay.registry.session;

import org.jspecify.annotations.NullMarked;
