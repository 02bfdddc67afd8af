/// dtm's protocols: transactions as clients of dtm begin and decide them, and the calls to their
/// branches. Start at [DtmHead]; what a client says is in [DtmTransactionRequest], what is done
/// about it in [DtmTransactionHandler], the ways there in [DtmCalls], [JsonRpcCalls] and
/// [DtmGrpcRouter], and the calls to branches in [HttpBranchCaller].
@NullMarked
package io.mainstay.head.dtm;

import org.jspecify.annotations.NullMarked;
