/// Typed RPC between nodes, for state that is not in any log: leases, stats and connections. Start
/// with [PeerRpc].
@NullMarked
package io.mainstay.kernel.rpc;

import org.jspecify.annotations.NullMarked;
