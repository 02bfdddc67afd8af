package io.mainstay.head.nacos.config;

import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.head.nacos.transport.NacosConnection;
import io.mainstay.head.nacos.transport.NacosGrpcCall;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosJson;
import io.mainstay.head.nacos.wire.NacosMessage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The documents that one gRPC connection listens to. A push only names the document; the client then
/// queries it. Confined to the connection's event loop.
final class ConfigSubscriptions implements NacosConnection.Attachment {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigSubscriptions.class);

    private final NacosConnection connection;
    private final ConfigOperations operations;
    private final EncodedMessageCache<ConfigName> notifications;
    private final DocumentClient client;
    private final DocumentListener listener;

    /// The client's spellings of each key's namespace; nearly always one.
    private final Map<DocumentKey, List<String>> tenants = new HashMap<>(2);

    private boolean hasLoggedLimit;

    ConfigSubscriptions(
            NacosConnection connection,
            ConfigOperations operations,
            EncodedMessageCache<ConfigName> notifications) {
        this.connection = connection;
        this.operations = operations;
        this.notifications = notifications;
        this.client = ConfigClients.of(connection);
        this.listener =
                operations
                        .documents()
                        .openListener(client, key -> connection.execute(() -> push(key)));
    }

    DocumentClient client() {
        return client;
    }

    /// Handles a `ConfigBatchListenRequest`.
    void update(NacosGrpcCall call) {
        boolean isListening = call.fields().bool("listen", true);
        List<ListenedConfig> batch =
                call.fields().objects("configListenContexts").stream()
                        .map(ListenedConfig::of)
                        .toList();
        batch.forEach(item -> operations.authorizeRead(call, item.name().key(call)));
        List<ConfigName> changed = new ArrayList<>();
        List<ConfigName> rejected = new ArrayList<>();
        for (ListenedConfig item : batch) {
            DocumentKey key = item.name().key(call);
            if (!isListening) {
                unlisten(key, item.name().tenant());
            } else if (key.validate() == null) {
                switch (listen(key, item)) {
                    case UNCHANGED -> {}
                    case CHANGED -> changed.add(item.name());
                    case LIMIT -> rejected.add(item.name());
                }
            }
        }
        if (changed.isEmpty() && !rejected.isEmpty()) {
            throw limitReached();
        }
        // An error would hide the changes. A client repeats the documents that are reported as
        // changed.
        changed.addAll(rejected);
        call.respond(
                out ->
                        NacosJson.arrayOf(changed, (item, name) -> name.write(item))
                                .write(out.writeName("changedConfigs")));
    }

    private DocumentListener.Status listen(DocumentKey key, ListenedConfig item) {
        DocumentListener.Status status = listener.listen(key, item.md5());
        if (status != DocumentListener.Status.LIMIT) {
            List<String> spellings = tenants.computeIfAbsent(key, _ -> new ArrayList<>(1));
            if (!spellings.contains(item.name().tenant())) {
                spellings.add(item.name().tenant());
            }
        }
        return status;
    }

    private void unlisten(DocumentKey key, String tenant) {
        List<String> spellings = tenants.get(key);
        if (spellings != null && spellings.remove(tenant) && spellings.isEmpty()) {
            tenants.remove(key);
            listener.unlisten(key);
        }
        connection.cancelPush(new ConfigName(tenant, key.group(), key.name()));
    }

    /// Clients retry without logging the error.
    private NacosException limitReached() {
        NacosException error = ListenedConfig.limitReached();
        if (!hasLoggedLimit) {
            hasLoggedLimit = true;
            LOG.warn(
                    "Rejected a listener of Nacos connection {}: {}",
                    connection.id(),
                    error.getMessage());
        }
        return error;
    }

    private void push(DocumentKey key) {
        for (String tenant : tenants.getOrDefault(key, List.of())) {
            ConfigName name = new ConfigName(tenant, key.group(), key.name());
            connection.push(name, () -> notifications.get(name, () -> notification(name)));
        }
    }

    private static NacosMessage notification(ConfigName name) {
        return NacosMessage.push(
                "ConfigChangeNotifyRequest",
                out -> name.write(out.writeStringProperty("module", "config")));
    }

    @Override
    public void onClosed(boolean isNodeStopping) {
        listener.close();
    }
}
