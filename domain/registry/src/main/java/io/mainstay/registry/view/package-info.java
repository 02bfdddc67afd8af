/// The read side of the registry: one immutable view per namespace, across all raft groups of the
/// node. Start with [RegistryViews].
@NullMarked
package io.mainstay.registry.view;

import org.jspecify.annotations.NullMarked;
