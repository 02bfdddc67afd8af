package io.mainstay.head.http.kv;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ByteText;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvLease;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvView;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.List;

/// `/api/v1/kv/leases`: etcd's leases and Consul's sessions.
final class KvLeaseCalls {
    private static final int LISTED_KEY_BYTES = 200;

    record KvLeaseJson(String id, long ttlMs, int keys, @Nullable String firstKey) {}

    record KvLeasesJson(List<KvLeaseJson> items, int total, @Nullable String cursor) {}

    private KvLeaseCalls() {}

    static void list(AdminRequest request, KvStore store) throws BadRequestException {
        String cursor = request.query("cursor", "");
        long firstId = cursor.isEmpty() ? Long.MIN_VALUE : parseId(cursor);
        int pageSize =
                request.query("pageSize", KvRoutes.DEFAULT_PAGE_SIZE, KvRoutes.MAX_PAGE_SIZE);
        KvRoutes.read(request, store, view -> request.respond(200, page(view, firstId, pageSize)));
    }

    private static KvLeasesJson page(KvView view, long firstId, int pageSize) {
        List<KvLease> all = view.leases().asList();
        int start = view.leases().countWhile(lease -> lease.id() < firstId);
        int end = Math.min(all.size(), start + pageSize);
        return new KvLeasesJson(
                view.leases().subList(start, end).stream()
                        .map(lease -> toJson(view, lease))
                        .toList(),
                all.size(),
                end == all.size() ? null : HexFormat.of().toHexDigits(all.get(end).id()));
    }

    private static KvLeaseJson toJson(KvView view, KvLease lease) {
        List<KvEntry> keys = view.entriesOf(lease.id());
        return new KvLeaseJson(
                HexFormat.of().toHexDigits(lease.id()),
                lease.terms().ttlMs(),
                keys.size(),
                keys.isEmpty() ? null : ByteText.encode(keys.getFirst().key(), LISTED_KEY_BYTES));
    }

    static void revoke(AdminRequest request, KvStore store) throws BadRequestException {
        store.revoke(
                parseId(request.pathParam(0)),
                request.audited(
                        "revoke " + KvRoutes.describe(store, "lease " + request.pathParam(0)),
                        result ->
                                request.respondTo(
                                        result, _ -> request.respond(200, new EmptyJson()))));
    }

    private static long parseId(String id) throws BadRequestException {
        if (!id.matches("\\p{XDigit}{1,16}")) {
            throw new BadRequestException(
                    "id", "'" + id + "' is not a lease id", "up to 16 hexadecimal digits");
        }
        return HexFormat.fromHexDigitsToLong(id);
    }
}
