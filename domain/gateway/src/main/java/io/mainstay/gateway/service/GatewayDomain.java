package io.mainstay.gateway.service;

import io.mainstay.common.Check;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.configuration.api.Documents;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.GatewayStats;
import io.mainstay.gateway.filter.SharedRateLimiter;
import io.mainstay.gateway.state.GatewayMachine;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.OperatorFile;
import io.mainstay.platform.Threads.Handle;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Plugs the gateway's routes into a node. They are stored in the `meta` raft group.
public final class GatewayDomain implements Domain {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration DOCUMENT_INTERVAL = Duration.ofMillis(300);

    private static final Setting CONFIG =
            Setting.of(
                    Type.PATH,
                    "gateway.config",
                    "",
                    "Spring Cloud Gateway route file, in YAML or properties format. Loaded at startup and whenever it changes. Route changes made in other ways last until the file changes.");

    private static final Setting DOCUMENT =
            Setting.of(
                    Type.TEXT,
                    "gateway.document",
                    "",
                    "Configuration document with the routes, as [[namespace/]group/]name, in a format of route files. Imported whenever it changes. Use the same value on all nodes.");

    private static final Setting DOCUMENT_READS_DATA =
            Setting.of(
                    Type.SWITCH,
                    "gateway.document-reads-data",
                    "false",
                    "Allow RequestScript and StaticFiles in gateway.document. Its publishers can then read the Redis keys and static files of all namespaces. Use the same value on all nodes.");

    private final GatewayMachine machine = new GatewayMachine();
    private final DomainContext context;
    private @Nullable GatewayService service;
    private @Nullable GatewayMonitor monitor;
    private @Nullable Handle pollTask;
    private @Nullable RouteDocumentWatcher documentWatcher;

    private GatewayDomain(DomainContext context) {
        this.context = context;
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return List.of(CONFIG, DOCUMENT, DOCUMENT_READS_DATA);
            }

            @Override
            public List<SettingViolation> check(SettingValues values) {
                String document = values.text(DOCUMENT.key());
                if (document.isEmpty()) {
                    return List.of();
                }
                String error =
                        values.path(CONFIG.key()).isPresent()
                                ? "Set either gateway.config or gateway.document, not both"
                                : RouteDocumentWatcher.parseKey(document).validate();
                return error == null
                        ? List.of()
                        : List.of(new SettingViolation(DOCUMENT.key(), error));
            }

            @Override
            public Domain open(DomainContext context) {
                return new GatewayDomain(context);
            }
        };
    }

    @Override
    public String name() {
        return "gateway";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return group.kind() == GroupKind.META ? List.of(machine) : List.of();
    }

    @Override
    public void start(RaftGroups groups) {
        GatewayService started =
                GatewayService.open(
                        context.platform().threads(), groups.meta(), machine, context.placement());
        service = started;
        context.services().register(Gateway.class, started);
        RaftGroup meta = groups.meta();
        ClusterRateLimiter limiter =
                new ClusterRateLimiter(
                        context.services().get(PeerRpc.class),
                        meta::liveLeader,
                        context.placement(),
                        context.platform().clock());
        context.services().register(SharedRateLimiter.class, limiter);
        context.services().get(ServiceRuntime.class).every(UsageReplicator.INTERVAL, limiter::tick);
        GatewayStatsService stats =
                new GatewayStatsService(started::router, context.services().get(PeerRpc.class));
        context.services().register(GatewayStats.class, stats);
        monitor = new GatewayMonitor(started, stats);
        monitor.registerCheck(context.services().get(HealthChecks.class));
        watchDocument(started);
        context.settings()
                .path(CONFIG.key())
                .ifPresent(
                        path -> {
                            RouteFileWatcher watcher =
                                    new RouteFileWatcher(
                                            new OperatorFile(path), started, System.getenv());
                            // Load the file before the listeners start, so that the gateway port
                            // opens for its routes.
                            watcher.poll();
                            pollTask =
                                    context.platform()
                                            .threads()
                                            .every("route-file", POLL_INTERVAL, watcher::poll);
                        });
    }

    private void watchDocument(Gateway gateway) {
        String document = context.settings().text(DOCUMENT.key());
        if (!document.isEmpty()) {
            documentWatcher =
                    new RouteDocumentWatcher(
                            RouteDocumentWatcher.parseKey(document),
                            context.settings().isOn(DOCUMENT_READS_DATA.key()),
                            context.services().get(Documents.class),
                            gateway,
                            context.platform().threads());
            documentWatcher.registerCheck(context.services().get(HealthChecks.class));
            context.services()
                    .get(ServiceRuntime.class)
                    .every(DOCUMENT_INTERVAL, documentWatcher::tick);
        }
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        Check.present(monitor, "The gateway domain is not started").registerMetrics(meters);
    }

    @Override
    public Map<String, Object> overview() {
        GatewayService gateway = Check.present(service, "The gateway domain is not started");
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("routes", gateway.router().routes().size());
        fields.put("requests", gateway.total().requests());
        fields.put("running", gateway.total().inFlight());
        return fields;
    }

    /// Routes and their revisions are those of the backup. An editor's later revision is rejected as a
    /// conflict. Rate limits, quotas and breakers are in memory, and start again.
    @Override
    public void afterRestore() {}

    @Override
    public void close() {
        if (documentWatcher != null) {
            documentWatcher.close();
        }
        if (pollTask != null) {
            pollTask.close();
        }
    }
}
