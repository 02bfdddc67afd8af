/// Implements dtm's protocols: clients begin, submit and abort transactions here, and this node
/// calls their branches. Start with [DtmHead].
///
/// [DtmCalls], [JsonRpcCalls] and [DtmGrpcRouter] receive requests, [DtmTransactionRequest] parses
/// them, and [DtmTransactionHandler] executes them. [HttpBranchCaller] calls the branches.
@NullMarked
package io.mainstay.head.dtm;

import org.jspecify.annotations.NullMarked;
