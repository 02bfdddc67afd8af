package io.mainstay.server.node;

import io.mainstay.kernel.cluster.AdvertisedPeerAddress;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.modules.ServerModules;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// The nodes of one cluster in this process. They have no heads, which are tested separately.
final class InProcessCluster implements AutoCloseable {

    private final Path directory;
    private final Map<String, String> settings;
    private final Map<String, NodeCore> nodes = new TreeMap<>();

    /// @param settings the settings of every node
    InProcessCluster(Path directory, Map<String, String> settings) {
        this.directory = directory;
        this.settings = settings;
    }

    /// Returns all nodes that were ever started, by name.
    Map<String, NodeCore> all() {
        return nodes;
    }

    NodeCore start(String name) throws IOException, ConfigException {
        return start(name, Map.of());
    }

    /// Starts a node that joins the cluster of another one.
    NodeCore join(String name, NodeCore member) throws Exception {
        String own = new AdvertisedPeerAddress("", 0).withDefaultPort("127.0.0.1");
        String token = member.cluster().invite(own).get(60, TimeUnit.SECONDS);
        return start(
                name, Map.of("cluster.join", member.cluster().address(), "cluster.token", token));
    }

    /// Restarts a node that was closed.
    ///
    /// @param overrides additional settings for this start
    NodeCore restart(String name, Map<String, String> overrides)
            throws IOException, ConfigException {
        return start(name, overrides);
    }

    /// Restarts a node that was closed, with different modules.
    NodeCore restart(String name, ServerModules modules) throws IOException, ConfigException {
        return start(name, Map.of(), SettingsCatalog.of(modules));
    }

    private NodeCore start(String name, Map<String, String> overrides)
            throws IOException, ConfigException {
        return start(name, overrides, SettingsCatalog.mainstay());
    }

    private NodeCore start(String name, Map<String, String> overrides, SettingsCatalog catalog)
            throws IOException, ConfigException {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(overrides);
        all.put("data.dir", directory.resolve(name).toString());
        all.put("node.id", name);
        all.put("journal.segment-bytes", "16MiB");
        all.put("peer.port", "0");
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> all.put(port.id() + ".enabled", "false"));
        NodeCore core = NodeCore.open(ConfigLoader.load(catalog, null, all, Map.of()));
        nodes.put(name, core);
        core.startPlacement();
        core.domains().forEach(Domain::onListening);
        core.cluster().onStarted(Map.of());
        return core;
    }

    @Override
    public void close() {
        nodes.values().forEach(NodeCore::close);
    }
}
