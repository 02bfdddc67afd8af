package io.mainstay.server.config;

import io.mainstay.common.setting.Setting;
import io.mainstay.configuration.git.GitSettings;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.server.config.ConfigOrigin.Layer;
import io.mainstay.server.config.ResolvedConfig.Value;
import io.mainstay.server.objectstore.ArchiveSettings;
import io.mainstay.server.objectstore.ObjectStoreSettings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Overrides the settings with which a drill would affect its source, so that it can start with
/// the source's configuration.
///
/// Settings cannot stop what the stored data causes. For that, these check the marker themselves:
/// ```
/// ServerNode       its OutboundPolicy rejects every target
/// NodeTiering      the object store is read-only
/// ClusterManager   connects to no stored member
/// ClockKeeper      stops retention
/// ```
public final class DrillSettings {

    /// Without a final period.
    public static final String NOTICE =
            "This node is a drill: it has its own ports, makes no outgoing calls, only reads the object store, and deletes nothing for its age";

    private static final ConfigOrigin ORIGIN = new ConfigOrigin(Layer.DRILL, "the drill");

    /// The keys that get their default, besides those of the Git mirror.
    private static final List<String> RESET =
            List.of(
                    "cluster.join",
                    "cluster.token",
                    "cluster.nodes",
                    "cluster.secret",
                    "cluster.address",
                    "cluster.replicas",
                    "node.roles",
                    "node.namespace",
                    "backup.folder",
                    ObjectStoreSettings.BACKUPS,
                    ArchiveSettings.DIRECTORY,
                    ArchiveSettings.OBJECT_STORE,
                    "eureka.peers",
                    "nacos.bridge.url",
                    "rocketmq.bridge.name-servers",
                    "rocketmq.bridge.accept-sends",
                    "traces.otlp-endpoint",
                    MigrationSettings.PLAN.key(),
                    MigrationSettings.OPEN_NETWORKS.key());

    private static final Map<String, String> FIXED =
            Map.of(
                    "peer.enabled", "false",
                    "peer.port", "0",
                    "registry.probe.enabled", "false",
                    "transactions.pause-outgoing-calls", "true");

    private DrillSettings() {}

    /// Applies the overrides to a configuration that was loaded before its directory was marked.
    public static NodeConfig applyIfMarked(NodeConfig config) {
        Map<String, Value> values = new LinkedHashMap<>();
        config.values().all().forEach(value -> values.put(value.setting().key(), value));
        applyIfMarked(config.values().settings(), values);
        return NodeConfig.of(new ResolvedConfig(config.values().settings(), values));
    }

    /// Changes `values` if their data directory is that of a drill. Idempotent.
    static void applyIfMarked(SettingsCatalog settings, Map<String, Value> values) {
        ResolvedConfig given = new ResolvedConfig(settings, values);
        if (!Files.exists(Path.of(given.text("data.dir"), ClusterDirectory.DRILL))) {
            return;
        }
        Map<String, String> overrides = addresses(given);
        overrides.keySet().removeIf(key -> given.value(key).origin().layer() == Layer.FLAG);
        for (Setting setting : settings.all()) {
            String key = setting.key();
            if (RESET.contains(key) || key.startsWith(GitSettings.PREFIX)) {
                overrides.put(key, setting.defaultValue());
            } else if (FIXED.get(key) instanceof String text) {
                overrides.put(key, text);
            }
        }
        overrides.forEach(
                (key, text) -> values.put(key, new Value(given.setting(key), text, ORIGIN)));
    }

    /// Returns free ports and empty advertised addresses, by key.
    private static Map<String, String> addresses(ResolvedConfig given) {
        Map<String, String> addresses = new HashMap<>();
        addresses.put(AdvertisedAddress.NODE_HOST.key(), "");
        for (HeadFactory head : given.settings().modules().heads()) {
            addresses.putAll(head.freePortSettings(given));
            head.advertisedAddressSettings().forEach(setting -> addresses.put(setting.key(), ""));
        }
        return addresses;
    }
}
