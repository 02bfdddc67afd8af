/// Consul's catalog, agents and health checks, on persistent instances of the registry.
///
/// An instance holds its checks and a copy of its node's, so that its status, and the revision of its
/// service, cover all that a client sees. Every change is a compare-and-set. Start at
/// [io.mainstay.registry.consul.ConsulCatalog].
@NullMarked
package io.mainstay.registry.consul;

import org.jspecify.annotations.NullMarked;
