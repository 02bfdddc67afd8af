package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.ImportOutcome;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.TreeCursor;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// `/api/v1/coordination/znodes/import` and `/export`: transfers znodes in bulk, with their full
/// stats.
///
/// Both use the same JSON format for a znode. Paths are sent in the body, because they may be too
/// long for a URL.
final class ZnodeTransferCalls {

    /// The subtree in which the node keeps caches and the state of gateway filters.
    private static final String INTERNAL = "/mainstay";

    private static final int MAX_ZNODES = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    /// Leaves room for session ids, which are derived from the zxid.
    private static final long MAX_ZXID = 1L << 62;

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.route(
                        HttpMethod.POST,
                        "znodes/import",
                        CoordinationPermissions.OPERATE_ZNODES,
                        ResponseType.of(ImportedZnodesJson.class),
                        this::importBatch),
                factory.route(
                        HttpMethod.POST,
                        "znodes/export",
                        CoordinationPermissions.INSPECT_ZNODES,
                        ResponseType.of(ExportedZnodesJson.class),
                        this::export));
    }

    private void importBatch(AdminRequest request, Coordination coordination) {
        if (request.isSubjectToAcls()) {
            request.denyByAcl("import znodes, which bypasses their ACLs");
            return;
        }
        request.readBody(
                ZnodeCalls.maxBodyBytes(coordination),
                body -> {
                    long zxid = body.longValue("zxid", 0, MAX_ZXID);
                    List<ImportedZnode> znodes = new ArrayList<>();
                    for (JsonRequestBody znode : body.objects("items", MAX_ZNODES)) {
                        znodes.add(parseZnode(znode, coordination));
                    }
                    body.rejectUnknownFields();
                    coordination.importZnodes(
                            zxid,
                            znodes,
                            request.onLoop(
                                    outcome ->
                                            respond(
                                                    request,
                                                    coordination,
                                                    znodes.size(),
                                                    outcome)));
                });
    }

    private static ImportedZnode parseZnode(JsonRequestBody znode, Coordination coordination)
            throws BadRequestException {
        long ttlMs = znode.longValue("ttlMs", 0, Znode.MAX_TTL_MS);
        boolean container = znode.booleanValue("container", false);
        if (container && ttlMs > 0) {
            throw new BadRequestException(
                    "ttlMs", "a container znode cannot have ttlMs", "either container or ttlMs");
        }
        ImportedZnode imported =
                new ImportedZnode(
                        znode.requiredString("path"),
                        ZnodeCalls.parseData(znode, coordination),
                        ZnodeCalls.access(znode),
                        container ? Znode.CONTAINER : -ttlMs,
                        new Znode.Stamps(
                                znode.longValue("czxid", 0, MAX_ZXID),
                                znode.longValue("mzxid", 0, MAX_ZXID),
                                znode.longValue("pzxid", 0, MAX_ZXID),
                                znode.longValue("createdMs", 0, Long.MAX_VALUE),
                                znode.longValue("changedMs", 0, Long.MAX_VALUE)),
                        new Znode.Versions(
                                counter(znode, "version"),
                                counter(znode, "aclVersion"),
                                counter(znode, "childrenCreated")));
        znode.rejectUnknownFields();
        return imported;
    }

    private static int counter(JsonRequestBody znode, String name) throws BadRequestException {
        return znode.intValue(name, Integer.MIN_VALUE, Integer.MAX_VALUE, 0);
    }

    private static void respond(
            AdminRequest request, Coordination coordination, int count, ImportOutcome outcome) {
        AdminAuditLog.log(
                request.principal(),
                "import of %d znodes".formatted(count)
                        + AdminAuditLog.namespaceSuffix(coordination.namespace()),
                outcome instanceof ImportOutcome.Imported ? "done" : "rejected");
        switch (outcome) {
            case ImportOutcome.Imported(long zxid) ->
                    request.respond(200, new ImportedZnodesJson(count, zxid));
            case ImportOutcome.Rejected(String reason) ->
                    request.respondError(409, "REJECTED", reason, "");
            case ImportOutcome.Unavailable(String reason) ->
                    request.respondError(503, "UNAVAILABLE", reason, "");
        }
    }

    private record ExportBody(
            @Default(text = ZnodePath.ROOT) String path, @Default(text = "") String after) {}

    /// Responds with one page of a subtree, read linearizably. An empty page is the end.
    private void export(AdminRequest request, Coordination coordination) {
        request.readBody(
                ZnodeCalls.maxBodyBytes(coordination),
                ExportBody.class,
                body -> {
                    if (!ZnodePath.isValid(body.path())) {
                        throw new BadRequestException(
                                "path",
                                "path has an invalid value: '" + body.path() + "'",
                                "/name/name");
                    }
                    boolean within =
                            body.after().equals(body.path())
                                    || body.after().startsWith(ZnodePath.child(body.path(), ""));
                    if (!body.after().isEmpty() && !(within && ZnodePath.isValid(body.after()))) {
                        throw new BadRequestException(
                                "after",
                                "after has an invalid value: '" + body.after() + "'",
                                "the value of 'path', or a path below it");
                    }
                    Consumer<Runnable> onLoop = request.onLoop(Runnable::run);
                    coordination.sync(
                            () ->
                                    onLoop.accept(
                                            () ->
                                                    respondWithPage(
                                                            request,
                                                            coordination,
                                                            body.path(),
                                                            body.after())),
                            reason ->
                                    onLoop.accept(
                                            () ->
                                                    request.respondError(
                                                            503, "UNAVAILABLE", reason, "")));
                });
    }

    private static void respondWithPage(
            AdminRequest request, Coordination coordination, String path, String after) {
        ZnodeAccess access = ZnodeAccess.of(request);
        List<ExportedZnodeJson> items = new ArrayList<>();
        Znode root = coordination.tree().find(path);
        if (root != null) {
            TreeCursor cursor =
                    after.isEmpty()
                            ? new TreeCursor(path, root)
                            : TreeCursor.after(path, root, after);
            long bytes = 0;
            for (Znode node = cursor.next();
                    node != null && items.size() < MAX_ZNODES && bytes < PAGE_BYTES;
                    node = cursor.next()) {
                String currentPath = cursor.path();
                if (!access.canExport(node)) {
                    if (path.equals(ZnodePath.ROOT) && isInternal(currentPath, node)) {
                        // No valid name sorts after this one.
                        cursor = TreeCursor.after(path, root, INTERNAL + "/" + Character.MAX_VALUE);
                        continue;
                    }
                    request.denyByAcl("export znode " + currentPath);
                    return;
                }
                items.add(ExportedZnodeJson.of(currentPath, node));
                bytes += (long) currentPath.length() + node.dataLength();
            }
        }
        request.respond(200, new ExportedZnodesJson(items, coordination.limits().requestBytes()));
    }

    /// Returns whether the node created this znode: its ACL names a digest that no password has.
    private static boolean isInternal(String path, Znode node) {
        return path.equals(INTERNAL)
                && node.acl().entries().stream()
                        .map(Acl::identity)
                        .allMatch(
                                identity ->
                                        identity.scheme().equals("digest")
                                                && identity.id().endsWith(":none"));
    }
}
