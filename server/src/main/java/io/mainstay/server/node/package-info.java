/// Assembles a node: starts the platform, journal, raft groups, domains and heads in this order,
/// and stops them in reverse. Start with [ServerNode].
@NullMarked
package io.mainstay.server.node;

import org.jspecify.annotations.NullMarked;
