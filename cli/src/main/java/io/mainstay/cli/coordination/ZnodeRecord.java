package io.mainstay.cli.coordination;

import io.mainstay.cli.CliJson;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A znode with its full stat, as an import reads, sends and verifies it. Mutable, because the
/// replay of a transaction log updates it.
final class ZnodeRecord {

    record Acl(int permissions, String scheme, String id) {}

    static final List<Acl> OPEN = List.of(new Acl(31, "world", "anyone"));

    final String path;
    byte @Nullable [] data;

    /// Empty while it is unknown.
    List<Acl> acl = List.of();

    long czxid;
    long mzxid;
    long pzxid;
    long ctimeMs;
    long mtimeMs;
    int version;
    int aclVersion;

    /// The sequence counter: the number that the next sequential child gets.
    int childrenCreated;

    /// The owner of an ephemeral znode, otherwise 0. Negative if that server's `myid` is above 127.
    long session;

    boolean container;
    long ttlMs;

    ZnodeRecord(String path) {
        this.path = path;
    }

    static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "/" : path.substring(0, slash);
    }

    static boolean isWithin(String path, String rootPath) {
        return rootPath.equals("/") || path.equals(rootPath) || path.startsWith(rootPath + "/");
    }

    int dataLength() {
        return data == null ? 0 : data.length;
    }

    /// Whether a server deletes it without a request.
    boolean canExpire() {
        return container || ttlMs > 0;
    }

    /// Names the first field that differs, or returns `null`. The caller compares `pzxid`,
    /// `childrenCreated` and the kind, for which it has rules of its own.
    @Nullable String difference(ZnodeRecord other) {
        if (!Arrays.equals(data, other.data)) {
            return "data";
        }
        if (!acl.equals(other.acl) || aclVersion != other.aclVersion) {
            return "ACL";
        }
        if (version != other.version) {
            return "version";
        }
        if (czxid != other.czxid || mzxid != other.mzxid) {
            return "zxid";
        }
        return ctimeMs != other.ctimeMs || mtimeMs != other.mtimeMs ? "time" : null;
    }

    /// @param persistent whether a container or TTL znode is written as a persistent one
    Map<String, Object> toJson(boolean persistent) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("path", path);
        if (data != null) {
            json.put("base64", Base64.getEncoder().encodeToString(data));
        }
        json.put(
                "access",
                acl.stream()
                        .map(
                                one ->
                                        Map.of(
                                                "permissions",
                                                one.permissions,
                                                "scheme",
                                                one.scheme,
                                                "id",
                                                one.id))
                        .toList());
        json.put("czxid", czxid);
        json.put("mzxid", mzxid);
        json.put("pzxid", pzxid);
        json.put("createdMs", ctimeMs);
        json.put("changedMs", mtimeMs);
        json.put("version", version);
        json.put("aclVersion", aclVersion);
        json.put("childrenCreated", childrenCreated);
        if (!persistent) {
            json.put("container", container);
            json.put("ttlMs", ttlMs);
        }
        return json;
    }

    static ZnodeRecord fromJson(@Nullable Object json) {
        ZnodeRecord znode = new ZnodeRecord(text(json, "path"));
        if (CliJson.member(json, "base64") instanceof String base64) {
            znode.data = Base64.getDecoder().decode(base64);
        }
        List<Acl> acl = new ArrayList<>();
        for (Object one : CliJson.list(json, "access")) {
            acl.add(
                    new Acl(
                            (int) ZnodeTreeOptions.number(one, "permissions"),
                            text(one, "scheme"),
                            text(one, "id")));
        }
        znode.acl = acl;
        znode.czxid = ZnodeTreeOptions.number(json, "czxid");
        znode.mzxid = ZnodeTreeOptions.number(json, "mzxid");
        znode.pzxid = ZnodeTreeOptions.number(json, "pzxid");
        znode.ctimeMs = ZnodeTreeOptions.number(json, "createdMs");
        znode.mtimeMs = ZnodeTreeOptions.number(json, "changedMs");
        znode.version = (int) ZnodeTreeOptions.number(json, "version");
        znode.aclVersion = (int) ZnodeTreeOptions.number(json, "aclVersion");
        znode.childrenCreated = (int) ZnodeTreeOptions.number(json, "childrenCreated");
        if (CliJson.member(json, "session") instanceof String hex) {
            znode.session = Long.decode(hex);
        }
        znode.container = Objects.equals(CliJson.member(json, "container"), true);
        znode.ttlMs = ZnodeTreeOptions.number(json, "ttlMs");
        return znode;
    }

    private static String text(@Nullable Object json, String name) {
        return String.valueOf(CliJson.member(json, name));
    }
}
