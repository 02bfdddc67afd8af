package io.mainstay.head.http;

import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.TreeCursor;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `/api/v1/coordination/znodes`: the tree that ZooKeeper's clients use, for people. They see and change all of it, whatever access lists say.
final class ZnodeCalls {

    private static final int USUAL_LIMIT = 100;
    private static final int MOST_LIMIT = 10_000;
    private static final int MOST_ACCESS = 1_000;
    private static final List<Acl> OPEN = List.of(new Acl(Acl.ALL, AclIdentity.ANYONE));
    private static final List<AclIdentity> OPERATOR = List.of(AclIdentity.SUPER);

    /// The heap that a recursive deletion takes for each znode, beside two copies of its path.
    private static final int DELETION_BYTES = 200;

    private static final long MAX_DELETION_BYTES = Runtime.getRuntime().maxMemory() / 4;

    List<Route> routes(CoordinationDoor door) {
        return List.of(
                door.route(HttpMethod.GET, "znodes", Right.READ, this::show),
                door.route(HttpMethod.PUT, "znodes", Right.CHANGE, this::put),
                door.route(HttpMethod.DELETE, "znodes", Right.CHANGE, this::delete));
    }

    /// Room for the largest znode in Base64, and the JSON around it.
    static int maxBodyBytes(Coordination coordination) {
        return 2 * coordination.limits().requestBytes() + (1 << 20);
    }

    private static String path(AdminRequest request) throws BadRequestException {
        String path = request.query("path", ZnodePath.ROOT);
        if (!ZnodePath.isValid(path)) {
            throw new BadRequestException("path", "path is '" + path + "'", "/name/name");
        }
        return path;
    }

    /// A znode and a part of its children, by name.
    private void show(AdminRequest request, Coordination coordination) throws BadRequestException {
        String path = path(request);
        String after = request.query("after", "");
        int limit = request.query("limit", USUAL_LIMIT, MOST_LIMIT);
        Znode node = coordination.tree().find(path);
        if (node == null) {
            noNode(request, path);
            return;
        }
        Map<String, Object> fields = fields(path, node);
        fields.put("watchers", coordination.watches().count(path));
        fields.put("access", node.acl().entries().stream().map(ZnodeCalls::access).toList());
        byte[] data = node.data();
        String text = data == null ? null : text(data);
        if (text != null) {
            fields.put("text", text);
        } else if (data != null) {
            fields.put("base64", Base64.getEncoder().encodeToString(data));
        }
        List<Map<String, Object>> children = new ArrayList<>();
        node.children()
                .forEachAfter(
                        after,
                        limit,
                        child -> children.add(fields(ZnodePath.child(path, child.name()), child)));
        fields.put("items", children);
        request.answer(200, fields);
    }

    static Map<String, Object> fields(String path, Znode node) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("path", path);
        fields.put("bytes", node.dataLength());
        fields.put("children", node.children().size());
        fields.put("version", node.version());
        fields.put("createdMs", node.ctimeMs());
        fields.put("changedMs", node.mtimeMs());
        fields.put("czxid", node.czxid());
        fields.put("mzxid", node.mzxid());
        if (node.session() != 0) {
            fields.put("session", "0x" + Long.toHexString(node.session()));
        }
        if (node.isContainer()) {
            fields.put("container", true);
        }
        if (node.ttlMs() > 0) {
            fields.put("ttlMs", node.ttlMs());
        }
        return fields;
    }

    static Map<String, Object> access(Acl acl) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("permissions", acl.permissions());
        fields.put("scheme", acl.identity().scheme());
        fields.put("id", acl.identity().id());
        return fields;
    }

    /// `null`: the bytes are no text.
    private static @Nullable String text(byte[] data) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(data)).toString();
        } catch (CharacterCodingException bytes) {
            return null;
        }
    }

    /// Makes a znode or changes its data. With `If-None-Match: *` only the first.
    private void put(AdminRequest request, Coordination coordination) throws BadRequestException {
        String path = path(request);
        request.body(
                maxBodyBytes(coordination),
                body -> {
                    byte[] data = data(body, coordination);
                    int version = body.number("version", -1, Integer.MAX_VALUE, -1);
                    boolean parentsToo = body.flag("parents", false);
                    List<Acl> wanted = access(body);
                    body.noOthers();
                    Znode present = coordination.tree().find(path);
                    List<ZnodeChange> changes = new ArrayList<>();
                    if (present != null && !request.onlyNew()) {
                        changes.add(new ZnodeChange.SetData(path, data, version));
                        if (!wanted.isEmpty()) {
                            changes.add(new ZnodeChange.SetAcl(path, wanted, -1));
                        }
                    } else {
                        if (parentsToo) {
                            parents(coordination, path, changes);
                        }
                        changes.add(
                                new ZnodeChange.Create(
                                        path,
                                        data,
                                        wanted.isEmpty() ? OPEN : wanted,
                                        CreateMode.PERSISTENT,
                                        0));
                    }
                    write(request, coordination, path, changes);
                });
    }

    /// Rejects data that ZooKeeper clients could not have written, and so may be unable to read.
    static byte @Nullable [] data(JsonBody body, Coordination coordination)
            throws BadRequestException {
        byte[] data = data(body);
        int max = coordination.limits().requestBytes();
        if (data != null && data.length > max) {
            throw new BadRequestException(
                    "data",
                    "the data has %,d bytes".formatted(data.length),
                    "%,d (coordination.max-request-bytes)".formatted(max));
        }
        return data;
    }

    private static byte @Nullable [] data(JsonBody body) throws BadRequestException {
        String text = body.text("text");
        String base64 = body.text("base64");
        if (base64 == null) {
            return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException none) {
            throw new BadRequestException("base64", "base64 cannot be decoded", "Base64");
        }
    }

    /// Empty if the body does not say.
    static List<Acl> access(JsonBody body) throws BadRequestException {
        List<Acl> all = new ArrayList<>();
        for (JsonBody one : body.objects("access", MOST_ACCESS)) {
            int permissions = one.number("permissions", 0, Acl.ALL, Acl.ALL);
            String scheme = one.neededText("scheme");
            all.add(new Acl(permissions, new AclIdentity(scheme, one.text("id", ""))));
            one.noOthers();
        }
        return all;
    }

    private static void parents(Coordination coordination, String path, List<ZnodeChange> changes) {
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            String parent = path.substring(0, end);
            if (coordination.tree().find(parent) == null) {
                changes.add(new ZnodeChange.Create(parent, null, OPEN, CreateMode.PERSISTENT, 0));
            }
        }
    }

    /// With `all=true` also what is below it, in one step.
    private void delete(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        String path = path(request);
        List<ZnodeChange> changes = new ArrayList<>();
        Znode top = coordination.tree().find(path);
        if (request.query("all", "false").equals("true") && top != null) {
            TreeCursor cursor = new TreeCursor(path, top);
            long heapBytes = 0;
            while (cursor.next() != null) {
                String below = cursor.path();
                heapBytes += DELETION_BYTES + 2L * below.length();
                if (heapBytes > MAX_DELETION_BYTES) {
                    request.error(
                            409,
                            "TOO_LARGE",
                            "%s is too large to delete in one step with this heap: delete its subtrees first, or use a ZooKeeper client's deleteall"
                                    .formatted(path),
                            "%,d znodes".formatted(changes.size()));
                    return;
                }
                changes.add(new ZnodeChange.Delete(below, -1));
            }
            Collections.reverse(changes);
        }
        if (changes.isEmpty()) {
            changes.add(new ZnodeChange.Delete(path, -1));
        }
        write(request, coordination, path, changes);
    }

    private static void write(
            AdminRequest request, Coordination coordination, String path, List<ZnodeChange> changes) {
        coordination.write(
                0,
                0,
                OPERATOR,
                changes,
                request.onLoop(
                        outcome -> {
                            Audit.note(
                                    request.principal(),
                                    "%d changes at znode %s".formatted(changes.size(), path),
                                    failure(outcome) == null ? "done" : "refused");
                            answer(request, path, outcome);
                        }));
    }

    private static @Nullable CoordinationError failure(WriteOutcome outcome) {
        for (ZnodeChangeResult result : outcome.results()) {
            if (result instanceof ZnodeChangeResult.Failed(var error)
                    && error != CoordinationError.ROLLED_BACK) {
                return error;
            }
        }
        return null;
    }

    private static void answer(AdminRequest request, String path, WriteOutcome outcome) {
        CoordinationError error = failure(outcome);
        if (error == null) {
            request.answer(200, Map.of("path", path, "changes", outcome.results().size()));
            return;
        }
        switch (error) {
            case NO_NODE -> noNode(request, path);
            case NODE_EXISTS -> request.error(409, error.name(), path + " exists already", "");
            case BAD_VERSION ->
                    request.error(409, error.name(), path + " was changed by somebody", "");
            case NOT_EMPTY -> request.error(409, error.name(), path + " has children", "all=true");
            case NO_CHILDREN_FOR_EPHEMERALS ->
                    request.error(
                            409, error.name(), "the parent ends with a session: no children", "");
            case QUOTA_EXCEEDED ->
                    request.error(409, error.name(), "a quota stands against it", "");
            case TREE_FULL ->
                    request.error(
                            409,
                            error.name(),
                            "the znodes would exceed coordination.max-tree-bytes",
                            "");
            case BAD_ARGUMENTS, INVALID_ACL, NO_AUTH, ROLLED_BACK ->
                    request.error(400, error.name(), path + " cannot be changed so", "");
            case SESSION_EXPIRED, SESSION_MOVED, UNAVAILABLE ->
                    request.error(503, error.name(), "the node cannot take changes now", "");
            case UNKNOWN -> request.error(503, error.name(), "it may have happened", "");
        }
    }

    private static void noNode(AdminRequest request, String path) {
        request.error(
                404,
                "NO_NODE",
                "there is no znode " + path + ", or no parent for it",
                "parents=true makes them");
    }
}
