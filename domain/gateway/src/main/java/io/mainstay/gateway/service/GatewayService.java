package io.mainstay.gateway.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.InvalidRoutes;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.api.RouteChange;
import io.mainstay.gateway.caller.ClientCredentialStore;
import io.mainstay.gateway.command.GatewayCommand;
import io.mainstay.gateway.command.GatewayCommand.AuditInfo;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteMetrics;
import io.mainstay.gateway.route.RoutePlanError;
import io.mainstay.gateway.route.Router;
import io.mainstay.gateway.route.RouterBuilder;
import io.mainstay.gateway.state.GatewayMachine;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.platform.Threads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/// Implements [Gateway] on the state machine in the `meta` raft group. Routers are built on a
/// separate thread, so that neither the apply thread nor a request waits while thousands of routes
/// are compiled.
public final class GatewayService implements Gateway {

    private static final Logger LOG = LoggerFactory.getLogger(GatewayService.class);

    /// The maximum total size of the changes that wait for the raft log.
    private static final long MAX_PENDING_BYTES = 16L << 20;

    private record PendingChange(RouteChange done, CompletableFuture<Result<RouteChange>> future) {}

    private final GatewayMachine machine;
    private final CommandWriter<Result<RouteChange>> commands;
    private final StoreMemory memory;
    private volatile long heapBytes;
    private final Threads threads;
    private final FeatureGate features;
    private final RouteMetrics total = new RouteMetrics();
    private final Map<String, RouteMetrics> metrics = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Queue<PendingChange> pendingChanges = new ConcurrentLinkedQueue<>();
    private final AtomicInteger refreshRequests = new AtomicInteger();
    private volatile Router router;

    /// The revision in use, or the latest one that failed to build here. Confined to the refresh
    /// thread.
    private long activeRevision;

    private GatewayService(
            Threads threads, RaftGroup meta, GatewayMachine machine, FeatureGate features) {
        this.features = features;
        this.machine = machine;
        this.threads = threads;
        this.memory = meta.memory().store(StoreKind.ROUTES);
        this.commands = new CommandWriter<>(meta, MachineId.ROUTES, MAX_PENDING_BYTES);
        this.router = buildRouter(PlanVersion.INITIAL, emptyRouter());
    }

    /// @param meta the raft group that runs `machine`
    static GatewayService open(
            Threads threads, RaftGroup meta, GatewayMachine machine, FeatureGate features) {
        GatewayService service = new GatewayService(threads, meta, machine, features);
        service.memory.measureWith(() -> service.heapBytes);
        service.memory.measureNamespacesWith(
                sink -> PlanAdmission.reportNamespaces(machine.versions().getLast().plan(), sink));
        PlanVersion current = machine.versions().getLast();
        service.router = service.buildRouter(current, service.router);
        service.activeRevision = current.revision();
        machine.onChange(service::scheduleRefresh);
        // Pick up any change that was applied before the listener was registered.
        service.scheduleRefresh();
        return service;
    }

    private static Router emptyRouter() {
        Router emptyRouter =
                RouterBuilder.build(RoutePlan.EMPTY, 0, _ -> new RouteMetrics()).router();
        return io.mainstay.common.Check.present(
                emptyRouter, "Failed to build a router for the empty plan");
    }

    /// Builds the router for a version. An older release may not understand the plan, and then
    /// keeps the previous router.
    private Router buildRouter(PlanVersion version, Router previous) {
        heapBytes = PlanAdmission.heapBytes(machine.versions());
        RouterBuilder.Result result =
                RouterBuilder.load(version.plan(), version.revision(), this::metricsFor);
        Router ready = result.router();
        if (ready == null) {
            LOG.error(
                    "Cannot load the routes of revision {} on this node; keeping revision {}: {}",
                    version.revision(),
                    previous.revision(),
                    messages(result.problems()));
            return previous;
        }
        if (!result.problems().isEmpty()) {
            LOG.warn(
                    "The routes of revision {} have invalid values, which are ignored. Correct them and import the routes again: {}",
                    version.revision(),
                    messages(result.problems()));
        }
        if (ready.plan().settings().equals(previous.plan().settings())) {
            previous.allRoutes().stream()
                    .filter(previous::isDiscovered)
                    .forEach(route -> ready.discover(route.id()));
        }
        metrics.keySet()
                .retainAll(ready.allRoutes().stream().map(Route::id).collect(Collectors.toSet()));
        return ready;
    }

    private RouteMetrics metricsFor(String id) {
        return metrics.computeIfAbsent(id, _ -> new RouteMetrics(total));
    }

    /// Returns the metrics of all routes, including removed ones.
    RouteMetrics total() {
        return total;
    }

    /// Called on the apply thread, so it only hands the work over to another thread.
    private void scheduleRefresh() {
        if (refreshRequests.getAndIncrement() == 0) {
            threads.startVirtual("routes", this::refresh);
        }
    }

    private void refresh() {
        int coalesced;
        do {
            coalesced = refreshRequests.get();
            PlanVersion current = machine.versions().getLast();
            if (current.revision() != activeRevision) {
                router = buildRouter(current, router);
                activeRevision = current.revision();
                listeners.forEach(Runnable::run);
            }
            pendingChanges.removeIf(pending -> completeIfActive(pending, current.revision()));
        } while (refreshRequests.addAndGet(-coalesced) != 0);
    }

    private static boolean completeIfActive(PendingChange pending, long revision) {
        boolean ready = pending.done.version().revision() <= revision;
        if (ready) {
            pending.future.complete(new Result.Applied<>(pending.done));
        }
        return ready;
    }

    @Override
    public Router router() {
        return router;
    }

    @Override
    public List<PlanVersion> versions() {
        return machine.versions();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public CompletableFuture<Result<RouteChange>> replace(
            RoutePlan plan, long expectedRevision, ChangeInfo change) {
        RoutePlan stored =
                new RoutePlan(
                        plan.defaultFilters(),
                        ClientCredentialStore.withHashedSecrets(plan.settings()),
                        plan.routes());
        return validateAndPropose(
                stored, new GatewayCommand.Replace(auditInfo(change), expectedRevision, stored));
    }

    @Override
    public CompletableFuture<Result<RouteChange>> put(RouteDefinition route, ChangeInfo change) {
        RoutePlan current = machine.versions().getLast().plan();
        RoutePlan singleRoutePlan =
                new RoutePlan(current.defaultFilters(), current.settings(), List.of(route));
        return validateAndPropose(
                singleRoutePlan, new GatewayCommand.Put(auditInfo(change), route));
    }

    @Override
    public CompletableFuture<Result<RouteChange>> remove(String id, ChangeInfo change) {
        return propose(new GatewayCommand.Remove(auditInfo(change), id));
    }

    @Override
    public CompletableFuture<Result<RouteChange>> restore(long revision, ChangeInfo change) {
        return propose(new GatewayCommand.Restore(auditInfo(change), revision));
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> forgetNamespace(String namespace) {
        return features.isEnabled(Feature.NAMESPACE_CLEANUP)
                ? propose(new GatewayCommand.ForgetNamespace(namespace))
                        .thenApply(result -> result.map(_ -> Result.Empty.VALUE))
                : CompletableFuture.completedFuture(new Result.Applied<>(Result.Empty.VALUE));
    }

    private static AuditInfo auditInfo(ChangeInfo change) {
        return new AuditInfo(change.author(), change.description(), change.digest());
    }

    private CompletableFuture<Result<RouteChange>> validateAndPropose(
            RoutePlan plan, GatewayCommand command) {
        CompletableFuture<Result<RouteChange>> future = new CompletableFuture<>();
        threads.startVirtual(
                "routes",
                () -> {
                    String tooLarge =
                            PlanAdmission.check(plan, machine.versions(), memory.limitBytes());
                    if (!tooLarge.isEmpty()) {
                        future.complete(new Result.Rejected<>(Result.Kind.LIMIT, tooLarge));
                        return;
                    }
                    List<RoutePlanError> problems = RouterBuilder.check(plan).problems();
                    if (problems.isEmpty()) {
                        propose(command, future);
                    } else {
                        future.complete(InvalidRoutes.rejection(messages(problems)));
                    }
                });
        return future;
    }

    private static List<String> messages(List<RoutePlanError> problems) {
        return problems.stream()
                .map(
                        problem ->
                                problem.routeId().isEmpty()
                                        ? problem.message()
                                        : "route '%s': %s"
                                                .formatted(problem.routeId(), problem.message()))
                .toList();
    }

    private CompletableFuture<Result<RouteChange>> propose(GatewayCommand command) {
        CompletableFuture<Result<RouteChange>> future = new CompletableFuture<>();
        propose(command, future);
        return future;
    }

    private void propose(GatewayCommand command, CompletableFuture<Result<RouteChange>> future) {
        ByteBuffer bytes = GatewayCommand.CODEC.encode(command);
        if (bytes.remaining() > GatewayLimits.MAX_CHANGE_BYTES) {
            future.complete(
                    new Result.Rejected<>(
                            Result.Kind.LIMIT,
                            "Route change too large: it takes %,d bytes in the raft log, allowed: %,d"
                                    .formatted(bytes.remaining(), GatewayLimits.MAX_CHANGE_BYTES)));
            return;
        }
        commands.write(
                new EncodedCommand(FilterLevels.levelOf(command), bytes, false),
                result -> {
                    Result<RouteChange> outcome = Result.flatten(result);
                    if (outcome instanceof Result.Applied(RouteChange done)) {
                        pendingChanges.add(new PendingChange(done, future));
                        scheduleRefresh();
                    } else {
                        future.complete(outcome);
                    }
                });
    }
}
