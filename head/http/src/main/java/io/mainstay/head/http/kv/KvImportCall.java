package io.mainstay.head.http.kv;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvImportSummary;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvStore;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// `POST /api/v1/kv/import`: writes one batch of another server's keys with their revisions.
final class KvImportCall {
    private static final int MAX_ITEMS = 1_000;

    record KvImportJson(long revision, int imported, int expired) {}

    private KvImportCall() {}

    static void run(AdminRequest request, KvStore store) {
        request.readBody(KvRoutes.MAX_BODY_BYTES, body -> write(request, store, body));
    }

    private static void write(AdminRequest request, KvStore store, JsonRequestBody body)
            throws BadRequestException {
        long revision = body.longValue("revision", 0, Long.MAX_VALUE);
        List<KvLeaseTerms> leases = new ArrayList<>();
        for (JsonRequestBody lease : body.objects("leases", MAX_ITEMS)) {
            leases.add(
                    KvLeaseTerms.of(
                            number(lease, "id"),
                            lease.longValue("ttlMs", 1, KvLeaseTerms.MAX_TTL_MS)));
            lease.rejectUnknownFields();
        }
        if (!leases.isEmpty() && store.id().protocol() != KvProtocol.ETCD) {
            throw new BadRequestException("leases", "only the leases of etcd can be imported", "");
        }
        List<KvEntry> entries = new ArrayList<>();
        for (JsonRequestBody key : body.objects("keys", MAX_ITEMS)) {
            entries.add(
                    new KvEntry(
                            bytes(key, "key"),
                            bytes(key, "value"),
                            number(key, "createRevision"),
                            number(key, "modRevision"),
                            number(key, "version"),
                            number(key, "lease"),
                            number(key, "flags"),
                            number(key, "lockIndex")));
            key.rejectUnknownFields();
        }
        body.rejectUnknownFields();
        store.importBatch(
                revision,
                leases,
                entries,
                true,
                request.audited(
                        "import " + entries.size() + " " + KvRoutes.describe(store, "keys"),
                        result ->
                                request.respondTo(
                                        result, summary -> request.respond(200, toJson(summary)))));
    }

    private static KvImportJson toJson(KvImportSummary summary) {
        return new KvImportJson(
                summary.revision(), summary.written() + summary.unchanged(), summary.orphans());
    }

    private static long number(JsonRequestBody item, String field) throws BadRequestException {
        return item.longValue(field, Long.MIN_VALUE, Long.MAX_VALUE, 0);
    }

    private static byte[] bytes(JsonRequestBody item, String field) throws BadRequestException {
        try {
            return Base64.getDecoder().decode(item.string(field, ""));
        } catch (IllegalArgumentException invalid) {
            throw new BadRequestException(field, field + " is not base64", "");
        }
    }
}
