package io.mainstay.head.etcd.handler;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.head.etcd.wire.CampaignRequest;
import io.mainstay.head.etcd.wire.CampaignResponse;
import io.mainstay.head.etcd.wire.LeaderKey;
import io.mainstay.head.etcd.wire.LeaderRequest;
import io.mainstay.head.etcd.wire.LeaderResponse;
import io.mainstay.head.etcd.wire.LockRequest;
import io.mainstay.head.etcd.wire.LockResponse;
import io.mainstay.head.etcd.wire.ProclaimRequest;
import io.mainstay.head.etcd.wire.ResignRequest;
import io.mainstay.head.etcd.wire.UnlockRequest;
import io.mainstay.kv.api.KvCompare;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvRange;

import java.util.List;

/// Serves the unary calls of the Lock and Election services.
final class EtcdElectionHandler {

    private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");
    private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
    private static final Status MISSING_LEADER =
            Status.UNKNOWN.withDescription("\"leader\" field must be provided");

    private EtcdElectionHandler() {}

    static void lock(EtcdCall call, LockRequest request) {
        EtcdContender.contend(
                call,
                request.getName(),
                request.getLease(),
                ByteString.EMPTY,
                (own, revision) ->
                        call.respond(
                                LockResponse.newBuilder()
                                        .setHeader(call.header(revision))
                                        .setKey(EtcdEntries.wrap(own.key()))));
    }

    static void unlock(EtcdCall call, UnlockRequest request) {
        EtcdErrors.require(!request.getKey().isEmpty(), EtcdErrors.EMPTY_KEY);
        call.store()
                .execute(
                        new KvOperation.Delete(KvRange.of(request.getKey().toByteArray())),
                        call.then(outcome -> call.respondWithHeader(outcome.view().revision())));
    }

    static void campaign(EtcdCall call, CampaignRequest request) {
        EtcdContender.contend(
                call,
                request.getName(),
                request.getLease(),
                request.getValue(),
                (own, revision) -> {
                    var leader =
                            LeaderKey.newBuilder()
                                    .setName(request.getName())
                                    .setKey(EtcdEntries.wrap(own.key()))
                                    .setRev(own.createRevision())
                                    .setLease(own.lease());
                    call.respond(
                            CampaignResponse.newBuilder()
                                    .setHeader(call.header(revision))
                                    .setLeader(leader));
                });
    }

    static void proclaim(EtcdCall call, ProclaimRequest request) {
        EtcdErrors.require(request.hasLeader(), MISSING_LEADER);
        LeaderKey leader = request.getLeader();
        EtcdErrors.require(leader.getRev() != 0, NOT_LEADER);
        var put =
                new KvOperation.Put(
                        leader.getKey().toByteArray(),
                        request.getValue().toByteArray(),
                        leader.getLease(),
                        false,
                        leader.getLease() == 0);
        call.store()
                .execute(
                        ifStillOwned(leader, put),
                        call.then(
                                outcome -> {
                                    EtcdErrors.require(outcome.succeeded(), NOT_LEADER);
                                    call.respondWithHeader(outcome.view().revision());
                                }));
    }

    static void resign(EtcdCall call, ResignRequest request) {
        EtcdErrors.require(request.hasLeader(), MISSING_LEADER);
        var delete = new KvOperation.Delete(KvRange.of(request.getLeader().getKey().toByteArray()));
        call.store()
                .execute(
                        ifStillOwned(request.getLeader(), delete),
                        call.then(outcome -> call.respondWithHeader(outcome.view().revision())));
    }

    private static KvOperation ifStillOwned(LeaderKey leader, KvOperation operation) {
        EtcdErrors.require(!leader.getKey().isEmpty(), EtcdErrors.EMPTY_KEY);
        return new KvOperation.Txn(
                List.of(
                        KvCompare.equal(
                                leader.getKey().toByteArray(),
                                KvCompare.Field.CREATE_REVISION,
                                leader.getRev())),
                List.of(operation),
                List.of());
    }

    static void leader(EtcdCall call, LeaderRequest request) {
        call.store()
                .read(
                        call.then(
                                view -> {
                                    KvEntry leader =
                                            EtcdContender.winner(
                                                            view,
                                                            EtcdContender.queueOf(
                                                                    request.getName()))
                                                    .orElseThrow(NO_LEADER::asRuntimeException);
                                    call.respond(
                                            LeaderResponse.newBuilder()
                                                    .setHeader(call.header(view.revision()))
                                                    .setKv(EtcdEntries.encode(leader)));
                                }));
    }
}
