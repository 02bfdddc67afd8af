package io.mainstay.head.etcd.handler;

import io.mainstay.head.etcd.wire.DeleteRangeRequest;
import io.mainstay.head.etcd.wire.DeleteRangeResponse;
import io.mainstay.head.etcd.wire.KeyValue;
import io.mainstay.head.etcd.wire.PutRequest;
import io.mainstay.head.etcd.wire.PutResponse;
import io.mainstay.head.etcd.wire.RangeRequest;
import io.mainstay.head.etcd.wire.RangeResponse;
import io.mainstay.head.etcd.wire.RequestOp;
import io.mainstay.head.etcd.wire.ResponseHeader;
import io.mainstay.head.etcd.wire.ResponseOp;
import io.mainstay.head.etcd.wire.TxnRequest;
import io.mainstay.head.etcd.wire.TxnResponse;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvOutcome;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/// Builds the response to one request of the KV service, within the limit on its size. The response
/// shares the keys and values of the store.
final class EtcdOutcomeEncoder {

    private final String advice;
    private long bytes;

    EtcdOutcomeEncoder(boolean isReadOnly) {
        advice =
                isReadOnly
                        ? "read the range in pages, with a limit"
                        : "the write was applied, but its keys cannot be returned";
    }

    /// Returns the estimated size of what was encoded.
    long bytes() {
        return bytes;
    }

    ResponseOp.Builder encode(RequestOp request, KvOutcome outcome, ResponseHeader header) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        return switch (request.getRequestCase()) {
            case REQUEST_RANGE ->
                    response.setResponseRange(
                            range(request.getRequestRange(), outcome).setHeader(header));
            case REQUEST_PUT ->
                    response.setResponsePut(
                            put(request.getRequestPut(), outcome).setHeader(header));
            case REQUEST_DELETE_RANGE ->
                    response.setResponseDeleteRange(
                            delete(request.getRequestDeleteRange(), outcome).setHeader(header));
            case REQUEST_TXN ->
                    response.setResponseTxn(
                            txn(request.getRequestTxn(), outcome).setHeader(header));
            case REQUEST_NOT_SET -> response;
        };
    }

    private KeyValue.Builder entry(KvEntry entry, boolean isKeyOnly) {
        bytes =
                EtcdEntries.requireFits(
                        bytes
                                + (isKeyOnly
                                        ? EtcdEntries.keySizeOf(entry)
                                        : EtcdEntries.sizeOf(entry)),
                        advice);
        return isKeyOnly ? EtcdEntries.encode(entry).clearValue() : EtcdEntries.encode(entry);
    }

    private PutResponse.Builder put(PutRequest request, KvOutcome outcome) {
        PutResponse.Builder response = PutResponse.newBuilder();
        if (request.getPrevKv()) {
            outcome.previous().forEach(old -> response.setPrevKv(entry(old, false)));
        }
        return response;
    }

    private DeleteRangeResponse.Builder delete(DeleteRangeRequest request, KvOutcome outcome) {
        var response = DeleteRangeResponse.newBuilder().setDeleted(outcome.previous().size());
        if (request.getPrevKv()) {
            outcome.previous().forEach(old -> response.addPrevKvs(entry(old, false)));
        }
        return response;
    }

    private TxnResponse.Builder txn(TxnRequest request, KvOutcome outcome) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(outcome.succeeded());
        Iterator<KvOutcome> outcomes = outcome.branch().iterator();
        for (RequestOp step :
                outcome.succeeded() ? request.getSuccessList() : request.getFailureList()) {
            KvOutcome next = outcomes.next();
            // etcd leaves the header of a nested transaction empty.
            long revision = step.hasRequestTxn() ? 0 : next.view().revision();
            response.addResponses(
                    encode(step, next, ResponseHeader.newBuilder().setRevision(revision).build()));
        }
        return response;
    }

    private RangeResponse.Builder range(RangeRequest request, KvOutcome outcome) {
        List<KvEntry> all =
                outcome.view()
                        .rangeAt(
                                EtcdEntries.range(request.getKey(), request.getRangeEnd()),
                                request.getRevision());
        RangeResponse.Builder response = RangeResponse.newBuilder().setCount(all.size());
        if (request.getCountOnly()) {
            return response;
        }
        for (KvEntry entry : sorted(all, request)) {
            if (isWithin(
                            entry.modRevision(),
                            request.getMinModRevision(),
                            request.getMaxModRevision())
                    && isWithin(
                            entry.createRevision(),
                            request.getMinCreateRevision(),
                            request.getMaxCreateRevision())) {
                if (request.getLimit() > 0 && response.getKvsCount() == request.getLimit()) {
                    return response.setMore(true);
                }
                response.addKvs(entry(entry, request.getKeysOnly()));
            }
        }
        return response;
    }

    private static boolean isWithin(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    private static List<KvEntry> sorted(List<KvEntry> byKey, RangeRequest request) {
        boolean isDescending = request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
        Comparator<KvEntry> order =
                switch (request.getSortTarget()) {
                    case KEY, UNRECOGNIZED -> null;
                    case VERSION -> Comparator.comparingLong(KvEntry::version);
                    case CREATE -> Comparator.comparingLong(KvEntry::createRevision);
                    case MOD -> Comparator.comparingLong(KvEntry::modRevision);
                    case VALUE -> Comparator.comparing(KvEntry::value, Arrays::compareUnsigned);
                };
        if (order == null) {
            return isDescending ? byKey.reversed() : byKey;
        }
        return byKey.stream().sorted(isDescending ? order.reversed() : order).toList();
    }
}
