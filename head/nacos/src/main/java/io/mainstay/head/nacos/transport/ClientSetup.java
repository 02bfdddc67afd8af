package io.mainstay.head.nacos.transport;

import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosPayload;

import java.util.Map;

/// The self-description in a `ConnectionSetupRequest`. Nothing in it is verified.
record ClientSetup(String clientIp, String version, Map<String, String> labels) {
    private static final int MAX_LABELS = 32;
    private static final int MAX_ADDRESS_CHARS = 255;

    static ClientSetup of(NacosPayload payload, String remoteIp) {
        NacosFields fields = payload.body();
        Map<String, String> labels = fields.stringMap("labels");
        if (labels.size() > MAX_LABELS) {
            throw NacosException.invalid("Too many connection labels (limit: " + MAX_LABELS + ")");
        }
        return new ClientSetup(
                addressOr(payload.clientIp(), remoteIp),
                fields.string("clientVersion"),
                Map.copyOf(labels));
    }

    static String addressOr(String reported, String remoteIp) {
        return reported.isEmpty() || reported.length() > MAX_ADDRESS_CHARS ? remoteIp : reported;
    }

    /// Returns an empty string if the application has no name.
    String appName() {
        String name = labels.getOrDefault("AppName", "");
        return name.equals("unknown") ? "" : name;
    }
}
