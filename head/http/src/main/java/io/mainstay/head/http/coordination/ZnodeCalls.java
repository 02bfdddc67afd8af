package io.mainstay.head.http.coordination;

import io.mainstay.access.api.Quota;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.TreeCursor;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;

/// `/api/v1/coordination/znodes`: lets operators read and change the tree that ZooKeeper clients
/// use. [ZnodeAccess] applies the ACLs.
final class ZnodeCalls {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 10_000;
    private static final long ANY_CZXID = -1;
    private static final int MAX_ACL_ENTRIES = 1_000;
    private static final List<Acl> OPEN_ACL = List.of(new Acl(Acl.ALL, AclIdentity.ANYONE));
    private static final ZnodeChangeResult BAD_VERSION =
            new ZnodeChangeResult.Failed(CoordinationError.BAD_VERSION);

    /// The heap that a recursive delete needs per znode, in addition to two copies of its path.
    private static final int DELETION_BYTES = 200;

    private static final long MAX_DELETION_BYTES = HeapLimit.ZNODE_DELETION.value();

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.route(
                        HttpMethod.GET,
                        "znodes",
                        CoordinationPermissions.INSPECT_ZNODES,
                        ResponseType.of(ZnodeJson.class),
                        this::show),
                factory.route(
                        HttpMethod.PUT,
                        "znodes",
                        CoordinationPermissions.OPERATE_ZNODES,
                        ResponseType.of(ChangedZnodesJson.class),
                        this::put),
                factory.route(
                        HttpMethod.DELETE,
                        "znodes",
                        CoordinationPermissions.OPERATE_ZNODES,
                        ResponseType.of(ChangedZnodesJson.class),
                        this::delete));
    }

    /// Room for the largest znode in Base64, and the JSON around it.
    static int maxBodyBytes(Coordination coordination) {
        return 2 * coordination.limits().requestBytes() + (1 << 20);
    }

    private static String parsePath(AdminRequest request) throws BadRequestException {
        String path = request.query("path", ZnodePath.ROOT);
        if (!ZnodePath.isValid(path)) {
            throw new BadRequestException(
                    "path", "path has an invalid value: '" + path + "'", "/name/name");
        }
        return path;
    }

    private static int parseVersion(AdminRequest request) throws BadRequestException {
        long version = LockAndCounterCalls.queryLong(request, "version", -1);
        if (version < -1 || version > Integer.MAX_VALUE) {
            throw new BadRequestException(
                    "version",
                    "version has an invalid value: '" + version + "'",
                    "-1 to " + Integer.MAX_VALUE);
        }
        return (int) version;
    }

    /// Shows a znode and one page of its children, sorted by name.
    private void show(AdminRequest request, Coordination coordination) throws BadRequestException {
        String path = parsePath(request);
        String after = request.query("after", "");
        int limit = request.query("limit", DEFAULT_LIMIT, MAX_LIMIT);
        Znode node = coordination.tree().find(path);
        if (node == null) {
            respondNoNode(request, path);
            return;
        }
        ZnodeAccess access = ZnodeAccess.of(request);
        if (!access.canRead(node)) {
            request.denyByAcl("read znode " + path);
            return;
        }
        byte[] data = node.data();
        String text = data == null ? null : decodeUtf8(data);
        String base64 =
                data == null || text != null ? null : Base64.getEncoder().encodeToString(data);
        List<ZnodeSummaryJson> children = new ArrayList<>();
        node.children()
                .forEachAfter(
                        after,
                        limit,
                        child ->
                                children.add(
                                        ZnodeSummaryJson.of(
                                                ZnodePath.child(path, child.name()), child)));
        request.respond(
                200,
                new ZnodeJson(
                        ZnodeSummaryJson.of(path, node),
                        coordination.watches().count(path),
                        access.visibleAcl(node).stream().map(AclEntryJson::of).toList(),
                        text,
                        base64,
                        children));
    }

    /// Returns `null` if the bytes are not valid UTF-8.
    private static @Nullable String decodeUtf8(byte[] data) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(data)).toString();
        } catch (CharacterCodingException bytes) {
            return null;
        }
    }

    /// Creates a znode or sets its data. With `If-None-Match: *`, only creates.
    private void put(AdminRequest request, Coordination coordination) throws BadRequestException {
        String path = parsePath(request);
        request.readBody(
                maxBodyBytes(coordination),
                body -> {
                    byte[] data = parseData(body, coordination);
                    int version = body.intValue("version", -1, Integer.MAX_VALUE, -1);
                    long czxid = body.longValue("czxid", ANY_CZXID, Long.MAX_VALUE, ANY_CZXID);
                    boolean createParents = body.booleanValue("parents", false);
                    List<Acl> acl = access(body);
                    body.rejectUnknownFields();
                    Znode existing = coordination.tree().find(path);
                    List<ZnodeChange> changes = new ArrayList<>();
                    // With a version, a znode that was deleted meanwhile must not be created again.
                    if ((existing != null || version >= 0 || czxid != ANY_CZXID)
                            && !request.isCreateOnly()) {
                        changes.add(new ZnodeChange.SetData(path, data, version));
                        if (!acl.isEmpty()) {
                            changes.add(new ZnodeChange.SetAcl(path, acl, -1));
                        }
                    } else {
                        if (createParents) {
                            createMissingParents(coordination, path, changes);
                        }
                        changes.add(
                                new ZnodeChange.Create(
                                        path,
                                        data,
                                        acl.isEmpty() ? OPEN_ACL : acl,
                                        CreateMode.PERSISTENT,
                                        0));
                    }
                    writeIfCreatedAt(request, coordination, path, czxid, changes);
                });
    }

    /// Rejects data that ZooKeeper clients could not have written, and so may be unable to read.
    static byte @Nullable [] parseData(JsonRequestBody body, Coordination coordination)
            throws BadRequestException {
        byte[] data = parseData(body);
        int max = coordination.limits().requestBytes();
        if (data != null && data.length > max) {
            throw new BadRequestException(
                    "data",
                    "the znode data is too large: %,d bytes".formatted(data.length),
                    "%,d (coordination.max-request-bytes)".formatted(max));
        }
        return data;
    }

    private static byte @Nullable [] parseData(JsonRequestBody body) throws BadRequestException {
        String text = body.string("text");
        String base64 = body.string("base64");
        if (base64 == null) {
            return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException malformed) {
            throw new BadRequestException("base64", "field 'base64' is not valid Base64", "Base64");
        }
    }

    /// Parses the ACL; empty if the body has none.
    static List<Acl> access(JsonRequestBody body) throws BadRequestException {
        List<Acl> all = new ArrayList<>();
        for (JsonRequestBody entry : body.objects("access", MAX_ACL_ENTRIES)) {
            int permissions = entry.intValue("permissions", 0, Acl.ALL, Acl.ALL);
            String scheme = entry.requiredString("scheme");
            all.add(new Acl(permissions, new AclIdentity(scheme, entry.string("id", ""))));
            entry.rejectUnknownFields();
        }
        return all;
    }

    private static void createMissingParents(
            Coordination coordination, String path, List<ZnodeChange> changes) {
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            String parent = path.substring(0, end);
            if (coordination.tree().find(parent) == null) {
                changes.add(
                        new ZnodeChange.Create(parent, null, OPEN_ACL, CreateMode.PERSISTENT, 0));
            }
        }
    }

    /// Deletes a znode. With `all=true`, atomically deletes its subtree too.
    private void delete(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        String path = parsePath(request);
        List<ZnodeChange> changes = new ArrayList<>();
        int version = parseVersion(request);
        Znode root = coordination.tree().find(path);
        if (request.query("all", "false").equals("true") && root != null) {
            TreeCursor cursor = new TreeCursor(path, root);
            long heapBytes = 0;
            while (cursor.next() != null) {
                String descendant = cursor.path();
                heapBytes += DELETION_BYTES + 2L * descendant.length();
                if (heapBytes > MAX_DELETION_BYTES) {
                    request.respondError(
                            409,
                            "TOO_LARGE",
                            "%s is too large to delete in one step with this heap: delete its subtrees first, or use a ZooKeeper client's deleteall"
                                    .formatted(path),
                            "%,d znodes".formatted(changes.size()));
                    return;
                }
                changes.add(
                        new ZnodeChange.Delete(descendant, descendant.equals(path) ? version : -1));
            }
            Collections.reverse(changes);
        }
        if (changes.isEmpty()) {
            changes.add(new ZnodeChange.Delete(path, version));
        }
        writeIfCreatedAt(
                request,
                coordination,
                path,
                LockAndCounterCalls.queryLong(request, "czxid", ANY_CZXID),
                changes);
    }

    private static void writeIfCreatedAt(
            AdminRequest request,
            Coordination coordination,
            String path,
            long czxid,
            List<ZnodeChange> changes) {
        if (czxid != ANY_CZXID) {
            changes.addFirst(new ZnodeChange.CheckCreation(path, czxid));
        }
        write(request, coordination, path, changes);
    }

    private static void respondRecreated(AdminRequest request, String path) {
        request.respondError(
                409, "RECREATED", path + " was deleted and created again since it was read", "");
    }

    private static void write(
            AdminRequest request,
            Coordination coordination,
            String path,
            List<ZnodeChange> changes) {
        boolean checksCreation = changes.getFirst() instanceof ZnodeChange.CheckCreation;
        int count = changes.size() - (checksCreation ? 1 : 0);
        coordination.write(
                0,
                0,
                ZnodeAccess.of(request).identities(),
                changes,
                request.onLoop(
                        outcome -> {
                            AdminAuditLog.log(
                                    request.principal(),
                                    "%d changes at znode %s".formatted(count, path)
                                            + AdminAuditLog.namespaceSuffix(
                                                    coordination.namespace()),
                                    firstError(outcome) == null ? "done" : "rejected");
                            if (checksCreation
                                    && outcome.results().getFirst().equals(BAD_VERSION)) {
                                respondRecreated(request, path);
                            } else {
                                respond(request, coordination, path, count, outcome);
                            }
                        }));
    }

    private static @Nullable CoordinationError firstError(WriteOutcome outcome) {
        for (ZnodeChangeResult result : outcome.results()) {
            if (result instanceof ZnodeChangeResult.Failed(var error)
                    && error != CoordinationError.ROLLED_BACK) {
                return error;
            }
        }
        return null;
    }

    private static void respond(
            AdminRequest request,
            Coordination coordination,
            String path,
            int count,
            WriteOutcome outcome) {
        CoordinationError error = firstError(outcome);
        if (error == null) {
            request.respond(200, new ChangedZnodesJson(path, count));
            return;
        }
        switch (error) {
            case NO_NODE -> respondNoNode(request, path);
            case NODE_EXISTS ->
                    request.respondError(409, error.name(), path + " already exists", "");
            case BAD_VERSION ->
                    request.respondError(
                            409,
                            error.name(),
                            path + " was changed concurrently: its version does not match",
                            "");
            case NOT_EMPTY ->
                    request.respondError(409, error.name(), path + " has children", "all=true");
            case NO_CHILDREN_FOR_EPHEMERALS ->
                    request.respondError(
                            409,
                            error.name(),
                            "the parent is an ephemeral znode, which cannot have children",
                            "");
            case QUOTA_EXCEEDED ->
                    request.respondError(409, error.name(), "the change would exceed a quota", "");
            case NAMESPACE_QUOTA_EXCEEDED ->
                    CoordinationRouteFactory.respondOverQuota(request, coordination, Quota.ZNODES);
            case TREE_FULL ->
                    request.respondError(
                            409,
                            error.name(),
                            "the znodes would exceed coordination.max-tree-bytes",
                            "");
            case NO_AUTH -> request.denyByAcl("change znode " + path);
            case BAD_ARGUMENTS, INVALID_ACL, ROLLED_BACK ->
                    request.respondError(
                            400,
                            error.name(),
                            path + " cannot be changed: invalid arguments or ACL",
                            "");
            case SESSION_EXPIRED, SESSION_MOVED, UNAVAILABLE ->
                    request.respondError(
                            503,
                            error.name(),
                            "the node is temporarily unavailable for writes",
                            "");
            case UNKNOWN ->
                    request.respondError(
                            503,
                            error.name(),
                            "the outcome is unknown: the change may have been applied",
                            "");
        }
    }

    private static void respondNoNode(AdminRequest request, String path) {
        request.respondError(
                404,
                "NO_NODE",
                "znode " + path + " or its parent does not exist",
                "parents=true, to create missing parents");
    }
}
