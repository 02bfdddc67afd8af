/// The streaming registry protocol, `mainstay.registry.v1` over gRPC, for clients that want changes
/// pushed over one long-lived connection.
///
/// ```
/// RegistryStream (one call) ⇄ RegistrySession (leases), PushSubscription (pushes)
/// encoding: RegistryFrameMapper
/// ```
/// A stream is handled on its connection's event loop, one frame at a time. Other threads send to
/// it under its lock. Start with [RegistryStream].
@NullMarked
package io.mainstay.head.grpc;

import org.jspecify.annotations.NullMarked;
