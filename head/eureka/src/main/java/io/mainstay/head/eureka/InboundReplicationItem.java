package io.mainstay.head.eureka;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/// One raw item of a replication batch received from a Eureka peer: `appName`, `id`,
/// `lastDirtyTimestamp`, `overriddenStatus`, `status`, `action` and, for a registration,
/// `instanceInfo`.
final class InboundReplicationItem {

    private final Map<String, String> fields = new HashMap<>();
    private @Nullable InstanceDocument instance;

    void put(String name, String value) {
        fields.put(name, value);
    }

    void instance(InstanceDocument document) {
        this.instance = document;
    }

    String field(String name) {
        return fields.getOrDefault(name, "");
    }

    @Nullable InstanceDocument instance() {
        return instance;
    }
}
