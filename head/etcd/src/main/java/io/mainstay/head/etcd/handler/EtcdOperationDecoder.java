package io.mainstay.head.etcd.handler;

import static io.mainstay.head.etcd.call.EtcdErrors.require;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.head.etcd.wire.Compare;
import io.mainstay.head.etcd.wire.DeleteRangeRequest;
import io.mainstay.head.etcd.wire.PutRequest;
import io.mainstay.head.etcd.wire.RangeRequest;
import io.mainstay.head.etcd.wire.RequestOp;
import io.mainstay.head.etcd.wire.TxnRequest;
import io.mainstay.kv.api.KvCompare;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvRange;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;

/// Validates one request of the KV service, in etcd's order, and converts it.
final class EtcdOperationDecoder {

    /// Nested transactions multiply the limit of one branch. This many times that limit bounds their sum.
    private static final int TOTAL_FACTOR = 16;

    private static final Status UNKNOWN_COMPARISON =
            Status.INVALID_ARGUMENT.withDescription("Unknown target or result of a comparison");

    private int remaining;

    private EtcdOperationDecoder(int maxOperations) {
        remaining = TOTAL_FACTOR * maxOperations;
    }

    static KvOperation decode(RequestOp request, int maxOperations) {
        KvOperation operation =
                new EtcdOperationDecoder(maxOperations).convert(request, maxOperations);
        if (operation instanceof KvOperation.Txn txn) {
            writesOf(txn.success());
            writesOf(txn.failure());
        }
        return operation;
    }

    private KvOperation convert(RequestOp request, int maxOperations) {
        return switch (request.getRequestCase()) {
            case REQUEST_RANGE -> read(request.getRequestRange());
            case REQUEST_PUT -> put(request.getRequestPut());
            case REQUEST_DELETE_RANGE -> {
                DeleteRangeRequest delete = request.getRequestDeleteRange();
                yield new KvOperation.Delete(range(delete.getKey(), delete.getRangeEnd()));
            }
            case REQUEST_TXN -> txn(request.getRequestTxn(), maxOperations);
            case REQUEST_NOT_SET -> throw EtcdErrors.KEY_NOT_FOUND.asRuntimeException();
        };
    }

    private static KvRange range(ByteString key, ByteString end) {
        require(!key.isEmpty(), EtcdErrors.EMPTY_KEY);
        return EtcdEntries.range(key, end);
    }

    private static KvOperation read(RangeRequest range) {
        require(!range.getKey().isEmpty(), EtcdErrors.EMPTY_KEY);
        require(
                range.getSortOrder() != RangeRequest.SortOrder.UNRECOGNIZED
                        && range.getSortTarget() != RangeRequest.SortTarget.UNRECOGNIZED,
                EtcdErrors.INVALID_SORT);
        return new KvOperation.Read(Math.max(0, range.getRevision()));
    }

    private static KvOperation put(PutRequest put) {
        require(!put.getKey().isEmpty(), EtcdErrors.EMPTY_KEY);
        require(!put.getIgnoreValue() || put.getValue().isEmpty(), EtcdErrors.VALUE_PROVIDED);
        require(!put.getIgnoreLease() || put.getLease() == 0, EtcdErrors.LEASE_PROVIDED);
        return new KvOperation.Put(
                put.getKey().toByteArray(),
                put.getValue().toByteArray(),
                put.getLease(),
                put.getIgnoreValue(),
                put.getIgnoreLease());
    }

    private KvOperation txn(TxnRequest txn, int maxOperations) {
        int count =
                Math.max(
                        txn.getCompareCount(),
                        Math.max(txn.getSuccessCount(), txn.getFailureCount()));
        remaining -= count;
        require(count <= maxOperations && remaining >= 0, EtcdErrors.TOO_MANY_OPERATIONS);
        return new KvOperation.Txn(
                txn.getCompareList().stream().map(EtcdOperationDecoder::compare).toList(),
                txn.getSuccessList().stream()
                        .map(one -> convert(one, maxOperations - count))
                        .toList(),
                txn.getFailureList().stream()
                        .map(one -> convert(one, maxOperations - count))
                        .toList());
    }

    private static KvCompare compare(Compare compare) {
        KvCompare.Relation relation =
                switch (compare.getResult()) {
                    case EQUAL -> KvCompare.Relation.EQUAL;
                    case GREATER -> KvCompare.Relation.GREATER;
                    case LESS -> KvCompare.Relation.LESS;
                    case NOT_EQUAL -> KvCompare.Relation.NOT_EQUAL;
                    case UNRECOGNIZED -> throw UNKNOWN_COMPARISON.asRuntimeException();
                };
        BiFunction<KvCompare.Field, Long, KvCompare> of =
                (field, number) ->
                        new KvCompare(
                                range(compare.getKey(), compare.getRangeEnd()),
                                field,
                                relation,
                                number,
                                compare.getValue().toByteArray());
        return switch (compare.getTarget()) {
            case VERSION -> of.apply(KvCompare.Field.VERSION, compare.getVersion());
            case CREATE -> of.apply(KvCompare.Field.CREATE_REVISION, compare.getCreateRevision());
            case MOD -> of.apply(KvCompare.Field.MOD_REVISION, compare.getModRevision());
            case VALUE -> of.apply(KvCompare.Field.VALUE, 0L);
            case LEASE -> of.apply(KvCompare.Field.LEASE, compare.getLease());
            case UNRECOGNIZED -> throw UNKNOWN_COMPARISON.asRuntimeException();
        };
    }

    private record BranchWrites(Set<byte[]> puts, List<KvRange> deletes) {
        void addPut(byte[] key) {
            require(
                    puts.add(key) && deletes.stream().noneMatch(range -> range.contains(key)),
                    EtcdErrors.DUPLICATE_KEY);
        }
    }

    /// Rejects a branch that could put a key twice, or both put and delete it. Like etcd, it overlooks
    /// a delete without an upper bound, and one in a later nested transaction than the put.
    private static BranchWrites writesOf(List<KvOperation> branch) {
        BranchWrites writes =
                new BranchWrites(new TreeSet<>(Arrays::compareUnsigned), new ArrayList<>());
        for (KvOperation operation : branch) {
            if (operation instanceof KvOperation.Delete(KvRange range) && range.end() != null) {
                writes.deletes.add(range);
            }
        }
        for (KvOperation operation : branch) {
            if (operation instanceof KvOperation.Txn txn) {
                BranchWrites either = writesOf(txn.success());
                BranchWrites other = writesOf(txn.failure());
                either.puts.addAll(other.puts);
                either.puts.forEach(writes::addPut);
                writes.deletes.addAll(either.deletes);
                writes.deletes.addAll(other.deletes);
            }
        }
        for (KvOperation operation : branch) {
            if (operation instanceof KvOperation.Put put) {
                writes.addPut(put.key());
            }
        }
        return writes;
    }
}
