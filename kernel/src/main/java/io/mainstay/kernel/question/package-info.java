/// What nodes ask each other about state that is in no log: leases, figures, connections. Start
/// with [PeerRpc].
@NullMarked
package io.mainstay.kernel.question;

import org.jspecify.annotations.NullMarked;
