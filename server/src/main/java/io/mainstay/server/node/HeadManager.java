package io.mainstay.server.node;

import io.mainstay.common.NodeOutage;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.NodeHeads;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.server.config.ConfigOrigin;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.upgrade.NewDirectoryMarker;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Starts a node's heads (protocol listeners) and lists their endpoints. Thread-safe.
final class HeadManager implements NodeHeads {

    private static final Logger LOG = LoggerFactory.getLogger(HeadManager.class);

    private record Started(HeadFactory factory, Head head) {}

    private final List<HeadFactory> factories;

    /// The heads with stored port settings. A call to the admin API must not keep a node from starting, so their ports may be in use.
    private final List<HeadFactory> storedListeners;

    /// Changes while requests already read it.
    private final List<Started> running = new CopyOnWriteArrayList<>();

    // The following fields are guarded by this object.

    private final List<Head> addedHeads = new ArrayList<>();
    private final List<HeadFactory> deferredFactories = new ArrayList<>();
    private boolean defersConfiguration;

    /// Null until the first start is complete, and once the node is stopping.
    private @Nullable HeadContext context;

    private final List<Consumer<Map<String, String>>> watchers = new ArrayList<>();

    HeadManager(NodeConfig config) {
        factories = config.modules().heads();
        storedListeners =
                factories.stream()
                        .filter(
                                factory ->
                                        portKeys(factory).stream()
                                                .anyMatch(
                                                        key ->
                                                                config.values()
                                                                                .value(key)
                                                                                .origin()
                                                                                .layer()
                                                                        == ConfigOrigin.Layer
                                                                                .STORED))
                        .toList();
    }

    static List<String> portKeys(HeadFactory factory) {
        return factory.ports().stream()
                .flatMap(port -> port.settings().stream())
                .map(Setting::key)
                .toList();
    }

    @Override
    public List<HeadFactory> all() {
        return factories;
    }

    @Override
    public List<HeadFactory> running() {
        return running.stream().map(Started::factory).toList();
    }

    @Override
    public List<String> endpointsWithoutLogin() {
        return running.stream()
                .flatMap(started -> started.head().endpointsWithoutLogin().stream())
                .toList();
    }

    /// Starts the enabled heads, one after the other.
    ///
    /// @param parts receives what stops the heads
    /// @throws IOException from the first head that fails to start; the earlier ones are in `parts`
    synchronized void start(HeadContext headContext, CloseableStack parts) throws IOException {
        for (HeadFactory factory : factories) {
            factory.prepare(headContext);
        }
        for (HeadFactory factory : factories) {
            if (!factory.isEnabled(headContext.settings())) {
                continue;
            }
            if (factory.isOptInAfterUpgrade()
                    && !factory.isConfigured(headContext.settings())
                    && !NewDirectoryMarker.exists(headContext.platform().disk())) {
                String id = factory.name();
                LOG.info(
                        "The {} listener is off on an upgraded node; set {}.enabled=true to open it",
                        id,
                        id);
                continue;
            }
            if (defersConfiguration && factory.servesConfiguration()) {
                deferredFactories.add(factory);
                continue;
            }
            start(factory, headContext).ifPresent(head -> parts.add(() -> stop(head)));
        }
        context = headContext;
        parts.add(this::onStopping);
    }

    /// Leaves the heads that serve configuration closed until [#startDeferred].
    synchronized void deferConfiguration() {
        defersConfiguration = true;
    }

    synchronized void startDeferred() throws IOException {
        for (HeadFactory factory : deferredFactories) {
            start(factory, Objects.requireNonNull(context)).ifPresent(addedHeads::add);
        }
        deferredFactories.clear();
        watchers.forEach(watcher -> watcher.accept(addresses()));
    }

    private Optional<Head> start(HeadFactory factory, HeadContext headContext) throws IOException {
        try {
            Head head = factory.start(headContext);
            running.add(new Started(factory, head));
            return Optional.of(head);
        } catch (PortUnavailableException unavailable) {
            PortUnavailableException inUse = unavailable.withLikelyOwner(factories);
            if (!factory.toleratesPortConflict(headContext.settings())
                    && !storedListeners.contains(factory)) {
                throw inUse;
            }
            headContext.reportUnavailable(inUse);
            return Optional.empty();
        }
    }

    /// Starts a head that was off, or whose port was in use.
    ///
    /// @throws IOException with a user-facing message
    synchronized void add(HeadFactory factory, SettingValues settings) throws IOException {
        if (context == null) {
            throw new IOException("the node is stopping");
        }
        HeadContext changed = context.withSettings(settings);
        try {
            Head head = factory.start(changed);
            running.add(new Started(factory, head));
            addedHeads.add(head);
        } catch (PortUnavailableException unavailable) {
            throw unavailable.withLikelyOwner(factories);
        }
        LOG.info("Now serving {}", factory.ports().getFirst().description());
        watchers.forEach(watcher -> watcher.accept(addresses()));
    }

    private void stop(Head head) {
        for (Started started : running) {
            if (started.head().equals(head)) {
                head.close();
                running.remove(started);
            }
        }
    }

    /// Reports the addresses now, and whenever listeners open or close.
    synchronized void watchAddresses(Consumer<Map<String, String>> listener) {
        watchers.add(listener);
        listener.accept(addresses());
    }

    private synchronized void onStopping() {
        context = null;
        addedHeads.reversed().forEach(this::stop);
    }

    /// Returns the protocols whose clients must use another node.
    Set<String> protocolsClosedBy(NodeOutage outage) {
        return outage == NodeOutage.NONE
                ? Set.of()
                : factories.stream()
                        .filter(factory -> !factory.keepsClientsDuring(outage))
                        .flatMap(factory -> factory.protocols().stream())
                        .collect(Collectors.toSet());
    }

    List<Endpoint> endpoints() {
        // Called before every call to a transaction branch.
        List<Endpoint> all = new ArrayList<>();
        for (Started started : running) {
            all.addAll(started.head().endpoints());
        }
        return all;
    }

    /// Returns the URL of each port, by name.
    Map<String, String> addresses() {
        Map<String, String> addresses = new LinkedHashMap<>();
        endpoints().forEach(endpoint -> addresses.put(endpoint.id(), endpoint.url()));
        return addresses;
    }
}
