package io.mainstay.head.nacos.bridge;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.NodeServices;
import io.mainstay.common.Result;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.configuration.api.NacosDefaultId;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.nacos.naming.NacosServiceCatalog;
import io.mainstay.head.nacos.naming.NacosServiceName;
import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.head.nacos.transport.NacosNamespaceIds;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.web.BridgeHttpClient;
import io.mainstay.head.web.BridgeUrl;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.service.RegistryReadBarrier;
import io.mainstay.registry.service.RegistryService;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Polls a running Nacos, and reconciles each service of the configured namespaces with it. One
/// node of a cluster does so at a time. While Nacos is unreachable, its instances stay registered.
public final class NacosBridge implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NacosBridge.class);
    private static final String URL_KEY = "nacos.bridge.url";
    private static final String NAMESPACES_KEY = "nacos.bridge.namespaces";
    private static final String INTERVAL_KEY = "nacos.bridge.interval-ms";
    private static final String EXAMPLE_URL = "http://user:password@host:8848/nacos";

    public static final List<Setting> SETTINGS =
            List.of(
                    Setting.of(
                            Setting.Type.TEXT,
                            URL_KEY,
                            "",
                            "URL of a Nacos server to exchange instances with during a migration, such as "
                                    + EXAMPLE_URL
                                    + ". Set it on every node."),
                    Setting.of(
                            Setting.Type.LIST,
                            NAMESPACES_KEY,
                            "public",
                            "Ids of the Nacos namespaces whose instances are exchanged."),
                    Setting.number(
                            INTERVAL_KEY,
                            "2000",
                            "ms",
                            100,
                            10_000,
                            "Interval between two comparisons of all services with the Nacos server."));

    /// The leader of this name's raft group runs the bridge.
    private static final ServiceName LEADER_KEY =
            new ServiceName(InstanceKey.DEFAULT_NAMESPACE, "NACOS-BRIDGE");

    private static final Duration RENEW_INTERVAL =
            Duration.ofMillis(BridgedServiceReconciler.LEASE.intervalMs());

    /// A restarted Nacos has no ephemeral instances until its clients have registered again.
    private static final long RECOVERY_NANOS = Duration.ofSeconds(30).toNanos();

    private static final int MAX_PROBLEMS = 10;

    private final Clock clock;
    private final BridgeUrl url;
    private final List<String> namespaceIds;
    private final NacosDefaultIdStore defaultIds;
    private final RegistryService registry;
    private final RegistryReadBarrier barrier;
    private final BridgeHttpClient http;
    private final BridgedServiceReconciler reconciler;
    private final List<Threads.Handle> tickers = new ArrayList<>();
    private final Queue<String> newProblems = new ArrayBlockingQueue<>(MAX_PROBLEMS);
    private volatile List<String> problems = List.of();

    // Confined to the polling thread.
    private long renewedNanos;
    private final Map<String, Long> failedNanos = new HashMap<>();
    private final Map<String, Takeover> takeovers = new HashMap<>();

    /// The start of this node's polling of a namespace.
    ///
    /// @param inherited the mirrors that Nacos has not listed since. They are kept for
    ///     [#RECOVERY_NANOS], because Nacos may have restarted just before
    private record Takeover(long nanos, Set<InstanceKey> inherited) {}

    private NacosBridge(HeadContext context) {
        NodeServices services = context.services();
        clock = context.platform().clock();
        url = parseUrl(context.settings());
        namespaceIds = context.settings().list(NAMESPACES_KEY);
        defaultIds = services.get(NacosDefaultIdStore.class);
        registry = services.get(RegistryService.class);
        barrier = services.get(RegistryReadBarrier.class);
        http =
                new BridgeHttpClient(
                        services.get(FeatureEventLoops.class).of(FeatureEventLoops.Feature.NACOS),
                        url,
                        Map.of("User-Agent", "Mainstay"));
        reconciler =
                new BridgedServiceReconciler(
                        registry,
                        new NacosServiceCatalog(registry, barrier),
                        new NacosPeerClient(http, url.credentials(), this::idInNacos),
                        context.node().cluster());
        renewedNanos = clock.nanoTime() - RENEW_INTERVAL.toNanos();
    }

    private static BridgeUrl parseUrl(SettingValues values) {
        return BridgeUrl.parse(values.text(URL_KEY), URL_KEY, EXAMPLE_URL);
    }

    /// @param isListenerEnabled the bridge starts with the Nacos listener
    public static List<SettingViolation> check(SettingValues values, boolean isListenerEnabled) {
        if (values.text(URL_KEY).isEmpty()) {
            return List.of();
        }
        if (!isListenerEnabled) {
            return List.of(new SettingViolation(URL_KEY, URL_KEY + " requires nacos.enabled=true"));
        }
        try {
            parseUrl(values);
        } catch (IllegalArgumentException invalid) {
            return List.of(new SettingViolation(URL_KEY, String.valueOf(invalid.getMessage())));
        }
        return values.list(NAMESPACES_KEY).stream()
                .filter(id -> !NamespaceName.isValid(id))
                .map(
                        id ->
                                new SettingViolation(
                                        NAMESPACES_KEY,
                                        "%s contains '%s', allowed: %s"
                                                .formatted(NAMESPACES_KEY, id, NamespaceName.RULE)))
                .toList();
    }

    /// Starts the bridge if it is configured.
    public static Optional<NacosBridge> start(HeadContext context) {
        if (context.settings().text(URL_KEY).isEmpty()) {
            return Optional.empty();
        }
        NacosBridge bridge = new NacosBridge(context);
        context.services()
                .get(HealthChecks.class)
                .addClusterCheck(
                        "nacos-bridge",
                        "Instances are not exchanged with Nacos",
                        "Check nacos.bridge.url, its user's permissions, and the Nacos server's log.",
                        () -> bridge.problems);
        Threads threads = context.platform().threads();
        bridge.tickers.add(
                threads.every(
                        "nacos-bridge",
                        Duration.ofMillis(context.settings().number(INTERVAL_KEY)),
                        bridge::poll));
        // Separate, because a poll can block for longer than a lease.
        bridge.tickers.add(threads.every("nacos-mirrors", RENEW_INTERVAL, bridge::renewImported));
        return Optional.of(bridge);
    }

    private List<String> namespaces() {
        NacosDefaultId defaultId = defaultIds.nacosDefaultId();
        return namespaceIds.stream()
                .map(id -> NacosNamespaceIds.namespaceOf(id, NamespaceName.DEFAULT, defaultId))
                .distinct()
                .toList();
    }

    private String idInNacos(String namespace) {
        return NacosNamespaceIds.idOf(
                namespace,
                NamespaceName.DEFAULT,
                namespaceIds.contains(namespace) ? NacosDefaultId.UNUSED : NacosDefaultId.SEPARATE);
    }

    private void renewImported() {
        if (registry.isLeader(LEADER_KEY)) {
            namespaces().stream()
                    .flatMap(this::importedKeys)
                    .forEach(key -> registry.renew(key, 0));
        }
    }

    private Stream<InstanceKey> importedKeys(String namespace) {
        return registry.directory(namespace).services().values().stream()
                .filter(service -> registry.isKnown(ReadScope.of(service.name())))
                .flatMap(
                        service ->
                                Stream.ofNullable(
                                        registry.view(service.namespace())
                                                .service(service.service())))
                .flatMap(service -> service.instances().stream())
                .filter(BridgedServiceReconciler::isImported)
                .map(instance -> instance.key());
    }

    private void poll() {
        if (!registry.isLeader(LEADER_KEY)) {
            takeovers.clear();
            problems = List.of();
            return;
        }
        boolean isRenewing = clock.nanoTime() - renewedNanos >= RENEW_INTERVAL.toNanos();
        if (isRenewing) {
            renewedNanos = clock.nanoTime();
        }
        failedNanos.values().removeIf(failed -> clock.nanoTime() - failed >= RECOVERY_NANOS);
        if (namespaceIds.containsAll(List.of(NacosCall.PUBLIC_NAMESPACE, NamespaceName.DEFAULT))
                && !defaultIds.nacosDefaultId().isSeparate()) {
            newProblems.offer(
                    "namespace 'default' (it is an alias of 'public' here; import or create it)");
        }
        for (String namespace : namespaces()) {
            try {
                reconcile(namespace, isRenewing);
            } catch (IOException | NacosException failure) {
                failedNanos.put(namespace, clock.nanoTime());
                newProblems.offer("namespace '%s' (%s)".formatted(namespace, failure.getMessage()));
            } catch (InterruptedException closed) {
                return;
            }
        }
        publishProblems();
    }

    private void reconcile(String namespace, boolean isRenewing)
            throws IOException, InterruptedException {
        CompletableFuture<Result<Result.Empty>> loaded = new CompletableFuture<>();
        barrier.await(ReadScope.ofNamespace(namespace), Duration.ZERO, loaded::complete);
        if (!loaded.join().isApplied()) {
            throw new IOException(loaded.join().message());
        }
        Set<InstanceKey> inherited = inheritedIn(namespace);
        Set<NacosServiceName> services = new LinkedHashSet<>(reconciler.peer().services(namespace));
        services.addAll(reconciler.catalog().services(namespace));
        for (NacosServiceName service : services) {
            if (!registry.isLeader(LEADER_KEY)) {
                return;
            }
            try {
                reconciler.reconcile(
                        service,
                        !failedNanos.containsKey(namespace),
                        inherited,
                        isRenewing,
                        reason -> report(service, reason));
            } catch (NacosPeerClient.RejectedException | NacosException failure) {
                report(service, String.valueOf(failure.getMessage()));
            }
        }
    }

    private Set<InstanceKey> inheritedIn(String namespace) {
        Takeover takeover =
                takeovers.computeIfAbsent(
                        namespace,
                        _ ->
                                new Takeover(
                                        clock.nanoTime(),
                                        importedKeys(namespace)
                                                .collect(Collectors.toCollection(HashSet::new))));
        if (clock.nanoTime() - takeover.nanos >= RECOVERY_NANOS) {
            takeover.inherited.clear();
        }
        return takeover.inherited;
    }

    private void report(NacosServiceName service, String reason) {
        newProblems.offer(
                HealthChecks.subject(service.namespace(), service.grouped()) + " (" + reason + ")");
    }

    private void publishProblems() {
        List<String> found = List.copyOf(newProblems);
        newProblems.clear();
        if (found.isEmpty() && !problems.isEmpty()) {
            LOG.info("The bridge to {} is in sync again", url);
        } else if (!found.isEmpty() && problems.isEmpty()) {
            LOG.warn("The bridge to {} failed and will retry: {}", url, found);
        }
        problems = found;
    }

    @Override
    public void close() {
        // Close the client first, because a poll may be waiting for a response.
        http.close();
        tickers.forEach(Threads.Handle::close);
    }
}
