package io.mainstay.head.http;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.ImportOutcome;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.tree.TreeCursor;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;
import io.vertx.core.http.HttpMethod;

import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// `/api/v1/coordination/znodes/import` and `/export`: znodes in bulk, with their full stats.
///
/// Both use the same JSON form of a znode. Paths travel in the body, since they may be longer than
/// a URL can be.
final class ZnodeTransferCalls {

    private static final int MAX_ZNODES = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    /// Leaves room for session ids, which are derived from the zxid.
    private static final long MAX_ZXID = 1L << 62;

    List<Route> routes(CoordinationDoor door) {
        return List.of(
                door.route(HttpMethod.POST, "znodes/import", Right.CHANGE, this::importBatch),
                door.route(HttpMethod.POST, "znodes/export", Right.READ, this::export));
    }

    private void importBatch(AdminRequest request, Coordination coordination) {
        request.body(
                ZnodeCalls.maxBodyBytes(coordination),
                body -> {
                    long zxid = body.longNumber("zxid", 0, MAX_ZXID);
                    List<ImportedZnode> znodes = new ArrayList<>();
                    for (JsonBody znode : body.objects("items", MAX_ZNODES)) {
                        znodes.add(read(znode, coordination));
                    }
                    body.noOthers();
                    coordination.importZnodes(
                            zxid,
                            znodes,
                            request.onLoop(outcome -> respond(request, znodes.size(), outcome)));
                });
    }

    private static ImportedZnode read(JsonBody znode, Coordination coordination)
            throws BadRequestException {
        long ttlMs = znode.longNumber("ttlMs", 0, Znode.MAX_TTL_MS);
        boolean container = znode.flag("container", false);
        if (container && ttlMs > 0) {
            throw new BadRequestException("ttlMs", "a container has no ttlMs", "one of them");
        }
        ImportedZnode read =
                new ImportedZnode(
                        znode.neededText("path"),
                        ZnodeCalls.data(znode, coordination),
                        ZnodeCalls.access(znode),
                        container ? Znode.CONTAINER : -ttlMs,
                        new Znode.Stamps(
                                znode.longNumber("czxid", 0, MAX_ZXID),
                                znode.longNumber("mzxid", 0, MAX_ZXID),
                                znode.longNumber("pzxid", 0, MAX_ZXID),
                                znode.longNumber("createdMs", 0, Long.MAX_VALUE),
                                znode.longNumber("changedMs", 0, Long.MAX_VALUE)),
                        new Znode.Versions(
                                counter(znode, "version"),
                                counter(znode, "aclVersion"),
                                counter(znode, "childrenCreated")));
        znode.noOthers();
        return read;
    }

    private static int counter(JsonBody znode, String name) throws BadRequestException {
        return znode.number(name, Integer.MIN_VALUE, Integer.MAX_VALUE, 0);
    }

    private static void respond(AdminRequest request, int count, ImportOutcome outcome) {
        Audit.note(
                request.principal(),
                "import of %d znodes".formatted(count),
                outcome instanceof ImportOutcome.Imported ? "done" : "refused");
        switch (outcome) {
            case ImportOutcome.Imported(long zxid) ->
                    request.answer(200, Map.of("imported", count, "zxid", zxid));
            case ImportOutcome.Rejected(String reason) ->
                    request.error(409, "REJECTED", reason, "");
            case ImportOutcome.Unavailable(String reason) ->
                    request.error(503, "UNAVAILABLE", reason, "");
        }
    }

    /// Responds with one page of a subtree, read linearizably. An empty page is the end.
    private void export(AdminRequest request, Coordination coordination) {
        request.body(
                ZnodeCalls.maxBodyBytes(coordination),
                body -> {
                    String path = body.text("path", ZnodePath.ROOT);
                    String after = body.text("after", "");
                    body.noOthers();
                    if (!ZnodePath.isValid(path)) {
                        throw new BadRequestException(
                                "path", "path is '" + path + "'", "/name/name");
                    }
                    boolean within =
                            after.equals(path) || after.startsWith(ZnodePath.child(path, ""));
                    if (!after.isEmpty() && !(within && ZnodePath.isValid(after))) {
                        throw new BadRequestException(
                                "after", "after is '" + after + "'", "path, or a path below it");
                    }
                    Consumer<Runnable> onLoop = request.onLoop(Runnable::run);
                    coordination.sync(
                            () ->
                                    onLoop.accept(
                                            () ->
                                                    request.answer(
                                                            200, page(coordination, path, after))),
                            why -> onLoop.accept(() -> request.error(503, "UNAVAILABLE", why, "")));
                });
    }

    private static Map<String, Object> page(Coordination coordination, String path, String after) {
        List<Map<String, Object>> items = new ArrayList<>();
        Znode top = coordination.tree().find(path);
        if (top != null) {
            TreeCursor cursor =
                    after.isEmpty()
                            ? new TreeCursor(path, top)
                            : TreeCursor.after(path, top, after);
            long bytes = 0;
            for (Znode node = cursor.next();
                    node != null && items.size() < MAX_ZNODES && bytes < PAGE_BYTES;
                    node = cursor.next()) {
                String at = cursor.path();
                items.add(fields(at, node));
                bytes += (long) at.length() + node.dataLength();
            }
        }
        return Map.of("items", items, "maxRequestBytes", coordination.limits().requestBytes());
    }

    private static Map<String, Object> fields(String path, Znode node) {
        Map<String, Object> fields = new LinkedHashMap<>(ZnodeCalls.fields(path, node));
        fields.keySet().removeAll(List.of("bytes", "children"));
        fields.put("pzxid", node.pzxid());
        fields.put("aclVersion", node.aclVersion());
        fields.put("childrenCreated", node.createdChildren());
        fields.put("access", node.acl().entries().stream().map(ZnodeCalls::access).toList());
        byte[] data = node.data();
        if (data != null) {
            fields.put("base64", Base64.getEncoder().encodeToString(data));
        }
        return fields;
    }
}
