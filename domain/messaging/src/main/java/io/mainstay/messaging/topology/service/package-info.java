/// Implements the topology API: validates changes and proposes them to `meta`. Start with
/// [TopologyService].
@NullMarked
package io.mainstay.messaging.topology.service;

import org.jspecify.annotations.NullMarked;
