package io.mainstay.gateway.service;

import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.GatewayOutcome;
import io.mainstay.gateway.api.GatewayOutcome.Done;
import io.mainstay.gateway.api.GatewayOutcome.Reason;
import io.mainstay.gateway.api.GatewayOutcome.Refused;
import io.mainstay.gateway.api.GatewayOutcome.Unknown;
import io.mainstay.gateway.api.Version;
import io.mainstay.gateway.caller.Clients;
import io.mainstay.gateway.command.GatewayCommand;
import io.mainstay.gateway.command.GatewayCommand.Note;
import io.mainstay.gateway.command.GatewayCommandCodec;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.Problem;
import io.mainstay.gateway.route.RouteFigures;
import io.mainstay.gateway.route.Router;
import io.mainstay.gateway.route.RouterBuilder;
import io.mainstay.gateway.state.GatewayMachine;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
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

/// [Gateway] over the machine in `meta`. Routes are made ready on a thread of their own, so neither the log nor a request waits for ten thousand of them.
public final class GatewayService implements Gateway {

    private static final Logger LOG = LoggerFactory.getLogger(GatewayService.class);

    /// Of changes that wait for the log.
    private static final long MAX_PENDING_BYTES = 16L << 20;

    private record Waiting(Done done, CompletableFuture<GatewayOutcome> answer) {}

    private final GatewayMachine machine;
    private final CommandBatcher<GatewayOutcome> commands;
    private final Threads threads;
    private final Map<String, RouteFigures> figures = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger turns = new AtomicInteger();
    private volatile Router router;

    /// Revision that requests go by, or that cannot be used here. Of the refreshing thread.
    private long shown;

    private GatewayService(Threads threads, RaftGroup meta, GatewayMachine machine) {
        this.machine = machine;
        this.threads = threads;
        this.commands =
                new CommandBatcher<>(meta, MachineId.ROUTES, MAX_PENDING_BYTES, new NoReply());
        this.router = built(Version.FIRST, empty());
    }

    /// @param meta the group that runs `machine`
    static GatewayService open(Threads threads, RaftGroup meta, GatewayMachine machine) {
        GatewayService service = new GatewayService(threads, meta, machine);
        Version present = machine.versions().getLast();
        service.router = service.built(present, service.router);
        service.shown = present.revision();
        machine.onChange(service::changed);
        // What came in between.
        service.changed();
        return service;
    }

    private static Router empty() {
        Router none = RouterBuilder.build(RoutePlan.EMPTY, 0, _ -> new RouteFigures()).router();
        return io.mainstay.common.Check.present(none, "no routes cannot be used");
    }

    /// An earlier release may meet what it cannot read: requests go on as before then.
    private Router built(Version version, Router before) {
        RouterBuilder.Result result =
                RouterBuilder.load(version.plan(), version.revision(), this::figures);
        Router ready = result.router();
        if (ready == null) {
            LOG.error(
                    "The routes of revision {} cannot be used here, those of revision {} stay: {}",
                    version.revision(),
                    before.revision(),
                    sentences(result.problems()));
            return before;
        }
        if (!result.problems().isEmpty()) {
            LOG.warn(
                    "The routes of revision {} have invalid values, which are ignored. Correct them and import the routes again: {}",
                    version.revision(),
                    sentences(result.problems()));
        }
        figures.keySet()
                .retainAll(
                        version.plan().routes().stream()
                                .map(RouteDefinition::id)
                                .collect(Collectors.toSet()));
        return ready;
    }

    private RouteFigures figures(String id) {
        return figures.computeIfAbsent(id, _ -> new RouteFigures());
    }

    /// On the log's apply thread: hands over.
    private void changed() {
        if (turns.getAndIncrement() == 0) {
            threads.startVirtual("routes", this::refresh);
        }
    }

    private void refresh() {
        int merged;
        do {
            merged = turns.get();
            Version present = machine.versions().getLast();
            if (present.revision() != shown) {
                router = built(present, router);
                shown = present.revision();
                listeners.forEach(Runnable::run);
            }
            waiting.removeIf(one -> answered(one, present.revision()));
        } while (turns.addAndGet(-merged) != 0);
    }

    private static boolean answered(Waiting one, long revision) {
        boolean ready = one.done.version().revision() <= revision;
        if (ready) {
            one.answer.complete(one.done);
        }
        return ready;
    }

    @Override
    public Router router() {
        return router;
    }

    @Override
    public List<Version> versions() {
        return machine.versions();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public CompletableFuture<GatewayOutcome> replace(RoutePlan plan, long expected, Change change) {
        RoutePlan kept =
                new RoutePlan(
                        plan.defaultFilters(), Clients.sealed(plan.settings()), plan.routes());
        return tried(kept, new GatewayCommand.Replace(note(change), expected, kept));
    }

    @Override
    public CompletableFuture<GatewayOutcome> put(RouteDefinition route, Change change) {
        RoutePlan present = machine.versions().getLast().plan();
        RoutePlan alone =
                new RoutePlan(present.defaultFilters(), present.settings(), List.of(route));
        return tried(alone, new GatewayCommand.Put(note(change), route));
    }

    @Override
    public CompletableFuture<GatewayOutcome> remove(String id, Change change) {
        return propose(new GatewayCommand.Remove(note(change), id));
    }

    @Override
    public CompletableFuture<GatewayOutcome> restore(long revision, Change change) {
        return propose(new GatewayCommand.Restore(note(change), revision));
    }

    private static Note note(Change change) {
        return new Note(change.by(), change.what(), change.digest());
    }

    private CompletableFuture<GatewayOutcome> tried(RoutePlan plan, GatewayCommand command) {
        CompletableFuture<GatewayOutcome> answer = new CompletableFuture<>();
        threads.startVirtual(
                "routes",
                () -> {
                    String tooLarge =
                            PlanAdmission.check(
                                    plan, machine.versions(), Runtime.getRuntime().maxMemory());
                    if (!tooLarge.isEmpty()) {
                        answer.complete(Refused.of(Reason.LIMIT, tooLarge));
                        return;
                    }
                    List<Problem> problems = RouterBuilder.check(plan).problems();
                    if (problems.isEmpty()) {
                        propose(command, answer);
                    } else {
                        answer.complete(new Refused(Reason.INVALID, sentences(problems)));
                    }
                });
        return answer;
    }

    private static List<String> sentences(List<Problem> problems) {
        return problems.stream()
                .map(
                        problem ->
                                problem.routeId().isEmpty()
                                        ? problem.sentence()
                                        : "route '%s': %s"
                                                .formatted(problem.routeId(), problem.sentence()))
                .toList();
    }

    private CompletableFuture<GatewayOutcome> propose(GatewayCommand command) {
        CompletableFuture<GatewayOutcome> answer = new CompletableFuture<>();
        propose(command, answer);
        return answer;
    }

    private void propose(GatewayCommand command, CompletableFuture<GatewayOutcome> answer) {
        ByteBuffer bytes = GatewayCommandCodec.encode(command);
        if (bytes.remaining() > GatewayLimits.MAX_CHANGE_BYTES) {
            answer.complete(
                    Refused.of(
                            Reason.LIMIT,
                            "the change takes %,d bytes in the log, allowed: %,d"
                                    .formatted(bytes.remaining(), GatewayLimits.MAX_CHANGE_BYTES)));
            return;
        }
        commands.submit(
                GatewayCommandCodec.LEVEL,
                bytes,
                false,
                outcome -> {
                    if (outcome instanceof Done done) {
                        waiting.add(new Waiting(done, answer));
                        changed();
                    } else {
                        answer.complete(outcome);
                    }
                });
    }

    private static final class NoReply implements FailureReplyFactory<GatewayOutcome> {

        @Override
        public GatewayOutcome rejected(ProposalOutcome.Rejected refused) {
            return Refused.of(Reason.UNAVAILABLE, refused.reason() + ": " + refused.message());
        }

        @Override
        public GatewayOutcome unknown(String message) {
            return new Unknown(message);
        }
    }
}
