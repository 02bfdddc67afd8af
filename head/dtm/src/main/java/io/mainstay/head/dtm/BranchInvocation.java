package io.mainstay.head.dtm;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.TransactionMode;
import io.vertx.core.buffer.Buffer;

/// The operation and payload of a branch call, as dtm (the distributed transaction manager) sends
/// them. For a workflow, a transaction whose steps the application executes itself, they are its
/// name and its initial data, both stored when it was prepared.
///
/// @param op `action`, `compensate` and so on, or the name of a workflow
record BranchInvocation(String op, Buffer payload) {

    static BranchInvocation of(BranchCall call) throws InvalidDtmRequestException {
        if (call.mode() == TransactionMode.WORKFLOW) {
            DtmJsonObject note = DtmJsonObject.parse("custom_data", call.payload());
            return new BranchInvocation(
                    note.string("name"),
                    Buffer.buffer(DtmJsonObject.bytes("data", note.string("data"))));
        }
        boolean binary = BranchProtocol.ofAddress(call.target()) == BranchProtocol.GRPC;
        return new BranchInvocation(
                DtmNames.of(call.op()),
                binary
                        ? Buffer.buffer(DtmJsonObject.bytes("the payload", call.payload()))
                        : Buffer.buffer(call.payload()));
    }
}
