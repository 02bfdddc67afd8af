package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Writes a [ZnodeImportSource] to a node and verifies it, through the admin API.
///
/// Containers and TTL znodes are first written as persistent ones, and get their kind last.
/// Otherwise the node could delete one before its children have arrived or it has been verified.
final class ZnodeUploader {

    private static final int BATCH_ZNODES = 1_000;
    private static final int BATCH_BYTES = 128 << 10;

    /// An estimate of the JSON around one entry of an ACL.
    private static final int ACL_ENTRY_BYTES = 50;

    private final AdminClient client;
    private final ZnodeTreeOptions api;
    private final ZnodeImportSource source;
    private final List<String> leftovers = new ArrayList<>();
    private long maxRequestBytes;
    private boolean rootExists;

    ZnodeUploader(AdminClient client, ZnodeTreeOptions api, ZnodeImportSource source) {
        this.client = client;
        this.api = api;
        this.source = source;
    }

    /// Compares the source with the node's tree and describes what prevents the import.
    List<String> plan() {
        List<String> problems = new ArrayList<>();
        export(
                existing -> {
                    rootExists = true;
                    boolean inSource = source.byPath().containsKey(existing.path);
                    if (existing.session != 0 && inSource) {
                        problems.add(
                                existing.path + " is an ephemeral znode of a client of this node");
                    } else if (existing.session == 0
                            && !inSource
                            && isInImportedSubtree(existing.path)) {
                        leftovers.add(existing.path);
                    }
                });
        problems.addAll(0, source.problems(maxRequestBytes));
        return problems;
    }

    /// Top-level znodes that the source lacks belong to other applications, with their subtrees.
    private boolean isInImportedSubtree(String path) {
        int slash = path.indexOf('/', 1);
        return !source.isReserved(path)
                && (!source.rootPath.equals("/")
                        || (slash > 0 && source.byPath().containsKey(path.substring(0, slash))));
    }

    /// Persistent znodes that [#plan] found within the imported subtrees but not in the source.
    List<String> leftovers() {
        return leftovers;
    }

    void deleteLeftovers() {
        leftovers.reversed().forEach(path -> client.delete(api.znodePath(path)));
    }

    /// Raises the node's zxid above the source's. Fails if the cluster cannot import yet.
    void begin() {
        post(List.of());
    }

    void write() {
        if (!rootExists) {
            // An ordinary create, which the parent counts and its watchers see.
            client.put(api.znodePath(source.rootPath), Map.of("parents", true));
        }
        send(source.all(), true);
    }

    /// Reads the tree back and describes each difference from the source.
    List<String> verify() {
        List<String> problems = new ArrayList<>();
        Set<String> missing = new HashSet<>(source.byPath().keySet());
        export(
                existing -> {
                    ZnodeRecord expected = source.byPath().get(existing.path);
                    if (expected == null) {
                        return;
                    }
                    missing.remove(existing.path);
                    if (ZnodeImportSource.isQuotaUsage(existing.path)) {
                        existing.data = expected.data;
                    }
                    String difference = expected.difference(existing);
                    if (difference != null) {
                        problems.add(existing.path + " differs in its " + difference);
                    } else if (Integer.compareUnsigned(
                                            existing.childrenCreated, expected.childrenCreated)
                                    < 0
                            || existing.pzxid < expected.pzxid) {
                        problems.add(existing.path + " has a lower sequence counter or pzxid");
                    }
                });
        missing.stream().sorted().forEach(path -> problems.add(path + " is missing"));
        return problems;
    }

    void enableExpiry() {
        send(source.all().stream().filter(ZnodeRecord::canExpire).toList(), false);
    }

    private void send(Collection<ZnodeRecord> znodes, boolean persistent) {
        List<Map<String, Object>> batch = new ArrayList<>();
        long batchBytes = 0;
        for (ZnodeRecord znode : znodes) {
            long bytes = (long) znode.path.length() + znode.dataLength();
            for (ZnodeRecord.Acl acl : znode.acl) {
                bytes += ACL_ENTRY_BYTES + acl.id().length();
            }
            if (batch.size() == BATCH_ZNODES
                    || (!batch.isEmpty() && batchBytes + bytes > BATCH_BYTES)) {
                post(batch);
                batch.clear();
                batchBytes = 0;
            }
            batch.add(znode.toJson(persistent));
            batchBytes += bytes;
        }
        if (!batch.isEmpty()) {
            post(batch);
        }
    }

    private void post(List<Map<String, Object>> batch) {
        client.post(api.bulkPath("import"), Map.of("zxid", source.zxid(), "items", batch));
    }

    private void export(Consumer<ZnodeRecord> each) {
        String after = "";
        List<?> items;
        do {
            Object page =
                    client.post(
                            api.bulkPath("export"),
                            Map.of("path", source.rootPath, "after", after));
            maxRequestBytes = ZnodeTreeOptions.number(page, "maxRequestBytes");
            items = CliJson.list(page, "items");
            for (Object item : items) {
                ZnodeRecord znode = ZnodeRecord.fromJson(item);
                after = znode.path;
                each.accept(znode);
            }
        } while (!items.isEmpty());
    }
}
