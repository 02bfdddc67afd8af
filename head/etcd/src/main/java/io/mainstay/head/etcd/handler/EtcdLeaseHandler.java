package io.mainstay.head.etcd.handler;

import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.head.etcd.wire.EmptyRequest;
import io.mainstay.head.etcd.wire.LeaseGrantRequest;
import io.mainstay.head.etcd.wire.LeaseId;
import io.mainstay.head.etcd.wire.LeaseLeasesResponse;
import io.mainstay.head.etcd.wire.LeaseResponse;
import io.mainstay.head.etcd.wire.LeaseTimeToLiveRequest;
import io.mainstay.head.etcd.wire.LeaseTimeToLiveResponse;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvLease;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvView;

import java.util.List;
import java.util.concurrent.TimeUnit;

/// Serves the unary calls of the Lease service.
final class EtcdLeaseHandler {

    /// As in etcd with its default election timeout.
    private static final long MIN_TTL_SECONDS = 2;

    private EtcdLeaseHandler() {}

    static long seconds(long ms) {
        return TimeUnit.MILLISECONDS.toSeconds(ms);
    }

    static void grant(EtcdCall call, LeaseGrantRequest request) {
        EtcdErrors.require(
                request.getTTL() <= seconds(KvLeaseTerms.MAX_TTL_MS), EtcdErrors.TTL_TOO_LARGE);
        long ttl = Math.max(MIN_TTL_SECONDS, request.getTTL());
        call.store()
                .grant(
                        KvLeaseTerms.of(request.getID(), TimeUnit.SECONDS.toMillis(ttl)),
                        call.then(
                                lease ->
                                        call.respond(
                                                LeaseResponse.newBuilder()
                                                        .setHeader(
                                                                call.header(lease.createRevision()))
                                                        .setID(lease.id())
                                                        .setTTL(ttl))));
    }

    static void revoke(EtcdCall call, LeaseId request) {
        call.store().revoke(request.getID(), call.then(call::respondWithHeader));
    }

    static void timeToLive(EtcdCall call, LeaseTimeToLiveRequest request) {
        call.store()
                .read(
                        call.then(
                                view -> {
                                    KvLease lease = view.lease(request.getID());
                                    if (lease == null) {
                                        call.respond(
                                                LeaseTimeToLiveResponse.newBuilder()
                                                        .setHeader(call.header())
                                                        .setID(request.getID())
                                                        .setTTL(-1));
                                    } else {
                                        call.store()
                                                .remainingMs(
                                                        lease,
                                                        call.then(
                                                                ms ->
                                                                        describe(
                                                                                call, request,
                                                                                lease, ms)));
                                    }
                                }));
    }

    private static void describe(
            EtcdCall call, LeaseTimeToLiveRequest request, KvLease lease, long remainingMs) {
        KvView view = call.store().localView();
        KvLease current = view.lease(lease.id());
        if (current == null || current.serial() != lease.serial()) {
            timeToLive(call, request);
            return;
        }
        List<KvEntry> entries = request.getKeys() ? view.entriesOf(lease.id()) : List.of();
        long bytes =
                EtcdEntries.requireFits(
                        entries.stream().mapToLong(EtcdEntries::keySizeOf).sum(),
                        "do not ask for the keys");
        if (call.admit(bytes, () -> timeToLive(call, request))) {
            var response =
                    LeaseTimeToLiveResponse.newBuilder()
                            .setHeader(call.header(view.revision()))
                            .setID(lease.id())
                            .setTTL(seconds(remainingMs))
                            .setGrantedTTL(seconds(lease.terms().ttlMs()));
            entries.forEach(entry -> response.addKeys(EtcdEntries.wrap(entry.key())));
            call.respond(response);
        }
    }

    static void list(EtcdCall call, EmptyRequest request) {
        call.store()
                .read(
                        call.then(
                                view -> {
                                    long bytes =
                                            EtcdEntries.requireFits(
                                                    (long) view.leases().size()
                                                            * EtcdEntries.ENTRY_BYTES,
                                                    "list the leases in pages, with the admin API");
                                    if (call.admit(bytes, () -> list(call, request))) {
                                        var response =
                                                LeaseLeasesResponse.newBuilder()
                                                        .setHeader(call.header(view.revision()));
                                        view.leases()
                                                .forEach(
                                                        lease ->
                                                                response.addLeases(
                                                                        LeaseId.newBuilder()
                                                                                .setID(
                                                                                        lease
                                                                                                .id())));
                                        call.respond(response);
                                    }
                                }));
    }
}
