package io.mainstay.head.etcd.handler;

import com.google.protobuf.Message;

import io.mainstay.access.api.Action;
import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.head.etcd.wire.CompactionRequest;
import io.mainstay.head.etcd.wire.DeleteRangeRequest;
import io.mainstay.head.etcd.wire.PutRequest;
import io.mainstay.head.etcd.wire.RangeRequest;
import io.mainstay.head.etcd.wire.RequestOp;
import io.mainstay.head.etcd.wire.ResponseOp;
import io.mainstay.head.etcd.wire.TxnRequest;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvView;

import java.util.function.Function;
import java.util.stream.Stream;

/// Serves the KV service. A request that can write nothing bypasses the log.
record EtcdKvHandler(int maxOperations) {
    void range(EtcdCall call, RangeRequest request) {
        run(
                call,
                RequestOp.newBuilder().setRequestRange(request).build(),
                ResponseOp.Builder::getResponseRangeBuilder);
    }

    void put(EtcdCall call, PutRequest request) {
        run(
                call,
                RequestOp.newBuilder().setRequestPut(request).build(),
                ResponseOp.Builder::getResponsePutBuilder);
    }

    void delete(EtcdCall call, DeleteRangeRequest request) {
        run(
                call,
                RequestOp.newBuilder().setRequestDeleteRange(request).build(),
                ResponseOp.Builder::getResponseDeleteRangeBuilder);
    }

    void txn(EtcdCall call, TxnRequest request) {
        run(
                call,
                RequestOp.newBuilder().setRequestTxn(request).build(),
                ResponseOp.Builder::getResponseTxnBuilder);
    }

    /// A compaction is always complete before its response, as `physical` asks.
    void compact(EtcdCall call, CompactionRequest request) {
        call.store().compact(request.getRevision(), call.then(call::respondWithHeader));
    }

    private void run(
            EtcdCall call,
            RequestOp request,
            Function<ResponseOp.Builder, Message.Builder> unwrap) {
        KvOperation operation = EtcdOperationDecoder.decode(request, maxOperations);
        if (!operation.isReadOnly()) {
            call.authorize(Action.WRITE);
            call.store()
                    .execute(
                            operation,
                            call.then(
                                    outcome ->
                                            call.respond(
                                                    unwrap.apply(
                                                            new EtcdOutcomeEncoder(false)
                                                                    .encode(
                                                                            request,
                                                                            outcome,
                                                                            call.header(
                                                                                    outcome.view()
                                                                                            .revision()))))));
        } else if (isSerializable(request)) {
            read(call, request, operation, unwrap);
        } else {
            call.store().read(call.then(_ -> read(call, request, operation, unwrap)));
        }
    }

    private static void read(
            EtcdCall call,
            RequestOp request,
            KvOperation operation,
            Function<ResponseOp.Builder, Message.Builder> unwrap) {
        KvView view = call.store().localView();
        EtcdOutcomeEncoder encoder = new EtcdOutcomeEncoder(true);
        ResponseOp.Builder response =
                encoder.encode(
                        request,
                        EtcdErrors.valueOf(call.store().evaluate(view, operation)),
                        call.header(view.revision()));
        if (call.admit(encoder.bytes(), () -> read(call, request, operation, unwrap))) {
            call.respond(unwrap.apply(response));
        }
    }

    /// A transaction may read stale data only if it has ranges, and all of them allow it.
    private static boolean isSerializable(RequestOp request) {
        if (!request.hasRequestTxn()) {
            return request.getRequestRange().getSerializable();
        }
        TxnRequest txn = request.getRequestTxn();
        return txn.getSuccessCount() + txn.getFailureCount() > 0
                && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .allMatch(step -> step.getRequestRange().getSerializable());
    }
}
