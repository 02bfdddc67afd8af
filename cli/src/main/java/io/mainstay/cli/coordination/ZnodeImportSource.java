package io.mainstay.cli.coordination;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The znodes that an import copies, held in memory so that all are checked before one is written.
final class ZnodeImportSource {

    static final String QUOTAS = "/zookeeper/quota";

    private static final Set<String> SCHEMES = Set.of("world", "digest", "ip", "x509", "sasl");

    final String rootPath;

    /// Sorted by path, so a parent comes before its children.
    private final TreeMap<String, ZnodeRecord> znodes = new TreeMap<>();

    private final List<String> warnings = new ArrayList<>();
    private int ephemerals;
    private long zxid;

    ZnodeImportSource(String rootPath) {
        this.rootPath = rootPath;
    }

    /// Whether the path belongs to the server itself. Quotas and `/mainstay` are imported only if
    /// `--path` names them.
    boolean isReserved(String path) {
        return ZnodeRecord.isWithin(path, "/zookeeper/config")
                || (rootPath.equals("/")
                        && (ZnodeRecord.isWithin(path, "/zookeeper")
                                || ZnodeRecord.isWithin(path, "/mainstay")));
    }

    /// Whether the znode holds the usage of a quota, which the node counts itself.
    static boolean isQuotaUsage(String path) {
        return path.startsWith(QUOTAS + "/") && path.endsWith("/zookeeper_stats");
    }

    /// Adds a znode unless it is ephemeral.
    void add(ZnodeRecord znode) {
        advanceZxid(Math.max(znode.czxid, Math.max(znode.mzxid, znode.pzxid)));
        if (znode.session == 0) {
            znodes.put(znode.path, znode);
        } else {
            ephemerals++;
        }
    }

    /// Records that a reserved path is skipped, and warns if it may hold user data.
    void noteSkipped(String path) {
        if (path.equals("/mainstay")) {
            warn("/mainstay is reserved and was not imported; select a subtree of it with --path");
        } else if (ZnodeRecord.parent(path).equals(QUOTAS)) {
            warn("quotas were not imported; --path " + QUOTAS + " imports them");
        }
    }

    void warn(String warning) {
        if (!warnings.contains(warning)) {
            warnings.add(warning);
        }
    }

    void advanceZxid(long seen) {
        zxid = Math.max(zxid, seen);
    }

    /// The last zxid of the source.
    long zxid() {
        return zxid;
    }

    Map<String, ZnodeRecord> byPath() {
        return znodes;
    }

    Collection<ZnodeRecord> all() {
        return znodes.values();
    }

    int ephemerals() {
        return ephemerals;
    }

    List<String> warnings() {
        return warnings;
    }

    /// Describes each znode that cannot be imported faithfully.
    List<String> problems(long maxRequestBytes) {
        List<String> problems = new ArrayList<>();
        if (!znodes.containsKey(rootPath)) {
            problems.add(rootPath + " does not exist in the source, or is ephemeral");
        }
        for (ZnodeRecord znode : znodes.values()) {
            if (!znode.path.equals(rootPath)
                    && !znodes.containsKey(ZnodeRecord.parent(znode.path))) {
                problems.add(znode.path + " has no parent in the source");
            }
            if (znode.dataLength() > maxRequestBytes) {
                problems.add(
                        "%s has %,d bytes, above coordination.max-request-bytes (%,d)"
                                .formatted(znode.path, znode.dataLength(), maxRequestBytes));
            }
            if (znode.acl.isEmpty()) {
                problems.add(znode.path + " has no ACL in the source");
            }
            for (ZnodeRecord.Acl acl : znode.acl) {
                if (!SCHEMES.contains(acl.scheme())) {
                    problems.add(
                            "%s has an ACL of the unsupported scheme '%s'"
                                    .formatted(znode.path, acl.scheme()));
                } else if (acl.scheme().equals("digest") && acl.id().endsWith(":x")) {
                    problems.add(
                            znode.path
                                    + " has a masked password hash in its ACL: pass --auth for a user with the ADMIN permission, or use --data-dir");
                }
            }
        }
        return problems;
    }
}
