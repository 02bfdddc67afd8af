package io.mainstay.gateway.service;

import io.mainstay.common.Check;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.state.GatewayMachine;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;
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

    private static final Setting CONFIG =
            Setting.of(
                    Type.PATH,
                    "gateway.config",
                    "",
                    "Spring Cloud Gateway route file, in YAML or properties format. Loaded at startup and whenever it changes. Route changes made in other ways last until the file changes.");

    private final GatewayMachine machine = new GatewayMachine();
    private final DomainContext context;
    private @Nullable GatewayService service;
    private @Nullable Handle pollTask;

    private GatewayDomain(DomainContext context) {
        this.context = context;
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return List.of(CONFIG);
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
                GatewayService.open(context.platform().threads(), groups.meta(), machine);
        service = started;
        context.services().register(Gateway.class, started);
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

    @Override
    public Map<String, Object> overview() {
        List<Route> routes =
                Check.present(service, "The gateway domain is not started").router().routes();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("routes", routes.size());
        fields.put(
                "requests", routes.stream().mapToLong(route -> route.metrics().requests()).sum());
        fields.put("running", routes.stream().mapToLong(route -> route.metrics().inFlight()).sum());
        return fields;
    }

    @Override
    public void close() {
        if (pollTask != null) {
            pollTask.close();
        }
    }
}
