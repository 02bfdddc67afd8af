package io.mainstay.coordination.state;

import io.mainstay.coordination.tree.TreeEdit;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// Enforces subtree quotas, which are stored where ZooKeeper's tools put them: the limits in
/// `/zookeeper/quota/PATH/zookeeper_limits`, and the usage beside them in `zookeeper_stats`. The
/// format is `count=5,bytes=-1=;countHardLimit=10`. Only hard limits reject writes.
final class ZnodeQuotas {

    static final String LIMITS = "zookeeper_limits";
    static final String STATS = "zookeeper_stats";

    private static final String COUNT = "count";
    private static final String BYTES = "bytes";

    private ZnodeQuotas() {}

    /// Returns the longest prefix of `path` that has a quota, or `null` if none has.
    static @Nullable String findQuotaRoot(TreeEdit edit, String path) {
        Znode quotas = edit.find(ZnodePath.QUOTA);
        if (quotas == null || quotas.children().isEmpty() || isBelow(path, ZnodePath.SYSTEM)) {
            return null;
        }
        for (String at = path; at.length() > 1; at = ZnodePath.parent(at)) {
            if (edit.find(quotaPath(at, LIMITS)) != null) {
                return at;
            }
        }
        return null;
    }

    private static boolean isBelow(String path, String top) {
        return path.startsWith(top)
                && (path.length() == top.length() || path.charAt(top.length()) == '/');
    }

    private static String quotaPath(String quotaRoot, String name) {
        return ZnodePath.QUOTA + quotaRoot + "/" + name;
    }

    /// Returns whether adding these znodes and bytes would exceed a hard limit.
    static boolean exceedsHardLimit(TreeEdit edit, String quotaRoot, long nodes, long bytes) {
        Map<String, Long> limits = parseValues(edit.find(quotaPath(quotaRoot, LIMITS)));
        Map<String, Long> used = parseValues(edit.find(quotaPath(quotaRoot, STATS)));
        return nodes > 0 && exceeds(limits, "countHardLimit", used.getOrDefault(COUNT, 0L) + nodes)
                || bytes > 0
                        && exceeds(limits, "byteHardLimit", used.getOrDefault(BYTES, 0L) + bytes);
    }

    private static boolean exceeds(Map<String, Long> limits, String key, long value) {
        long limit = limits.getOrDefault(key, -1L);
        return limit >= 0 && value > limit;
    }

    /// Adds the deltas, which may be negative, to the recorded usage.
    static void addUsage(TreeEdit edit, String quotaRoot, long nodes, long bytes) {
        Znode stats = edit.find(quotaPath(quotaRoot, STATS));
        if (stats != null) {
            Map<String, Long> used = parseValues(stats);
            writeUsage(
                    edit,
                    quotaRoot,
                    used.getOrDefault(COUNT, 0L) + nodes,
                    used.getOrDefault(BYTES, 0L) + bytes);
        }
    }

    /// Recomputes the usage if `created` is the stats znode of a quota.
    static void initUsage(TreeEdit edit, String created) {
        if (created.startsWith(ZnodePath.QUOTA + "/") && created.endsWith("/" + STATS)) {
            String quotaRoot =
                    created.substring(
                            ZnodePath.QUOTA.length(), created.length() - STATS.length() - 1);
            long[] sums = new long[2];
            edit.walk(
                    quotaRoot.isEmpty() ? ZnodePath.ROOT : quotaRoot,
                    (path, node) -> {
                        sums[0]++;
                        sums[1] += node.dataLength();
                    });
            writeUsage(edit, quotaRoot, sums[0], sums[1]);
        }
    }

    private static void writeUsage(TreeEdit edit, String quotaRoot, long nodes, long bytes) {
        edit.setInternalData(
                quotaPath(quotaRoot, STATS),
                (COUNT + "=" + nodes + "," + BYTES + "=" + bytes).getBytes(StandardCharsets.UTF_8));
    }

    /// Parses `name=number` pairs. Skips malformed ones, because any client may have written the
    /// data.
    private static Map<String, Long> parseValues(@Nullable Znode node) {
        Map<String, Long> numbers = new TreeMap<>();
        byte[] data = node == null ? null : node.data();
        if (data != null) {
            for (String pair : new String(data, StandardCharsets.UTF_8).split("[,;]+", -1)) {
                String[] parts = pair.split("=", -1);
                if (parts.length >= 2) {
                    try {
                        numbers.put(parts[0], Long.parseLong(parts[1]));
                    } catch (NumberFormatException malformed) {
                        numbers.remove(parts[0]);
                    }
                }
            }
        }
        return numbers;
    }
}
