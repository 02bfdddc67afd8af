package io.mainstay.cli.kv;

import io.mainstay.cli.AdminClient;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Sends imported keys and leases to the node in batches.
final class KvImportWriter {
    private static final int MAX_BATCH_ITEMS = 1_000;
    private static final int MAX_BATCH_CHARS = 512 << 10;

    private final AdminClient client;
    private final String store;
    private final List<Object> keys = new ArrayList<>();
    private final List<Object> leases = new ArrayList<>();
    private long revision;
    private int batchChars;
    private long importedCount;
    private boolean hasStarted;

    KvImportWriter(AdminClient client, String store) {
        this.client = client;
        this.store = store;
    }

    /// Makes the store's later revisions exceed one of the source.
    void raiseRevision(long sourceRevision) {
        revision = Math.max(revision, sourceRevision);
    }

    /// Adds a lease, before its first key.
    void addLease(long id, long ttlMs) {
        leases.add(Map.of("id", id, "ttlMs", ttlMs));
    }

    /// @param key in base64, like the value
    /// @param numbers the other fields of the admin API
    void addKey(String key, String value, Map<String, Long> numbers) {
        int chars = key.length() + value.length();
        if (!keys.isEmpty() && batchChars + chars > MAX_BATCH_CHARS) {
            flush();
        }
        Map<String, Object> fields = new HashMap<>(numbers);
        fields.put("key", key);
        fields.put("value", value);
        keys.add(fields);
        batchChars += chars;
        if (keys.size() == MAX_BATCH_ITEMS) {
            flush();
        }
    }

    void flush() {
        hasStarted = true;
        Object response =
                client.post(
                        "/kv/import?store=" + store,
                        Map.of("revision", revision, "leases", leases, "keys", keys));
        importedCount += JsonServer.number(response, "imported");
        keys.clear();
        leases.clear();
        batchChars = 0;
    }

    boolean hasStarted() {
        return hasStarted;
    }

    long importedCount() {
        return importedCount;
    }

    long revision() {
        return revision;
    }
}
