package io.mainstay.bench.everyday;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Overwrites and reads each client's own keys in turn, and checks that no read is older than the
/// client's last acknowledged write.
final class VersionedValues {
    static final int KEYS_PER_CLIENT = 100;
    private static final int VALUE_BYTES = 256;

    interface Store {
        void write(int client, String key, byte[] value) throws Exception;

        byte[] read(int client, String key) throws Exception;
    }

    private final Store store;
    private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();

    /// Writes the first version of every key.
    VersionedValues(Store store) throws Exception {
        this.store = store;
        forEachKey(this::write);
    }

    static String key(int client, int sequence) {
        return "/everyday-" + client + "-" + sequence % KEYS_PER_CLIENT;
    }

    static void forEachKey(Workload.Request request) throws Exception {
        for (int client = 0; client < Workload.CLIENTS; client++) {
            for (int i = 0; i < KEYS_PER_CLIENT; i++) {
                request.send(client, i);
            }
        }
    }

    void write(int client, int sequence) throws Exception {
        String key = key(client, sequence);
        int version = acknowledged.getOrDefault(key, 0) + 1;
        store.write(client, key, ByteBuffer.allocate(VALUE_BYTES).putInt(version).array());
        acknowledged.put(key, version);
    }

    void read(int client, int sequence) throws Exception {
        String key = key(client, sequence);
        int minVersion = acknowledged.getOrDefault(key, 0);
        byte[] value = store.read(client, key);
        Workload.require(
                value != null && ByteBuffer.wrap(value).getInt() >= minVersion,
                "Stale or missing value of " + key);
    }
}
