package io.mainstay.head.nacos.config;

import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.head.nacos.transport.NacosConnection;
import io.mainstay.head.nacos.transport.NacosHttpCall;

import java.util.HashMap;
import java.util.Map;

/// Describes a client for gray rules.
final class ConfigClients {
    static final String TAG_HEADER = "Vipserver-Tag";

    private static final String PROTOCOL = "nacos";

    /// Clients add this to the labels of `nacos.app.conn.labels`.
    private static final String LABEL_PREFIX = "app_";

    private ConfigClients() {}

    static DocumentClient of(NacosConnection connection) {
        Map<String, String> labels = new HashMap<>();
        connection
                .labels()
                .forEach(
                        (name, value) -> {
                            if (name.startsWith(LABEL_PREFIX)) {
                                labels.put(name.substring(LABEL_PREFIX.length()), value);
                            }
                        });
        String tag =
                labels.getOrDefault(TAG_HEADER, connection.labels().getOrDefault(TAG_HEADER, ""));
        if (!tag.isEmpty()) {
            labels.put(DocumentClient.TAG_LABEL, tag);
        }
        return new DocumentClient(PROTOCOL, connection.clientIp(), connection.appName(), labels);
    }

    static DocumentClient of(NacosHttpCall call) {
        String application = call.header("Client-AppName");
        return tagged(
                call.clientIp(),
                application.equals("unknown") ? "" : application,
                call.header(TAG_HEADER));
    }

    static DocumentClient tagged(String address, String application, String tag) {
        return new DocumentClient(
                PROTOCOL,
                address,
                application,
                tag.isEmpty() ? Map.of() : Map.of(DocumentClient.TAG_LABEL, tag));
    }
}
