/// Decides which addresses the node may connect to. Start with [OutboundPolicy].
@NullMarked
package io.mainstay.common.outbound;

import org.jspecify.annotations.NullMarked;
