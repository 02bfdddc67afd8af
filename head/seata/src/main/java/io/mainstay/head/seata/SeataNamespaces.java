package io.mainstay.head.seata;

import io.mainstay.common.KnownNamespaces;
import io.mainstay.common.NamespaceCache;
import io.mainstay.common.NamespaceName;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.ClientRelay;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.RowLocks;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Keeps the request handlers and the registered resources of each namespace apart, and sends each
/// branch commit or rollback to the connections of its transaction's namespace. Thread-safe.
final class SeataNamespaces implements BranchCaller, ClientRelay.Connections {

    /// What the connections of one namespace share.
    record Scope(
            SeataCalls calls,
            SeataResourceRegistry resources,
            SeataBranchCaller caller,
            UndoLogCleaner cleaner) {}

    private final GlobalTransactionCoordinator transactions;
    private final RowLocks locks;
    private final Clock clock;
    private final int undoLogDays;
    private final Duration undoLogInterval;
    private final NamespaceCache<Scope> scopes = new NamespaceCache<>(this::create);

    SeataNamespaces(
            GlobalTransactionCoordinator transactions,
            RowLocks locks,
            Clock clock,
            int undoLogDays,
            Duration undoLogInterval) {
        this.transactions = transactions;
        this.locks = locks;
        this.clock = clock;
        this.undoLogDays = undoLogDays;
        this.undoLogInterval = undoLogInterval;
    }

    Scope in(String namespace) {
        return scopes.get(namespace);
    }

    private Scope create(String namespace) {
        GlobalTransactionCoordinator own = transactions.in(namespace);
        SeataResourceRegistry resources = new SeataResourceRegistry();
        SagaRecovery sagas = new SagaRecovery(own);
        return new Scope(
                new SeataCalls(own, locks.in(namespace), clock, sagas),
                resources,
                new SeataBranchCaller(
                        own,
                        new ResourceManagerLocator(resources, own.clientRelay()),
                        sagas,
                        new UnknownXaBranchTracker(clock::nanoTime)),
                new UndoLogCleaner(resources, own, clock, undoLogDays, undoLogInterval));
    }

    void releaseDeleted(KnownNamespaces known) {
        scopes.removeDeleted(known);
    }

    /// See [UndoLogCleaner]. Call from one thread.
    void cleanUndoLogs() {
        scopes.values().forEach(scope -> scope.cleaner().tick());
    }

    @Override
    public Optional<String> validateTarget(String target) {
        return in(NamespaceName.DEFAULT).caller().validateTarget(target);
    }

    @Override
    public void call(BranchCall call, Consumer<CallResult> done) {
        in(call.namespace()).caller().call(call, done);
    }

    @Override
    public List<ClientRelay.Client> find(ClientRelay.Resource resource) {
        return connections(resource).stream().map(SeataNamespaces::clientOf).toList();
    }

    @Override
    public void send(
            ClientRelay.Client client,
            ClientRelay.Request request,
            Consumer<ClientRelay.Response> done) {
        for (SeataConnection connection : connections(request.resource())) {
            if (clientOf(connection).equals(client)) {
                connection.sendBranchRequest(
                        request,
                        response ->
                                done.accept(
                                        new ClientRelay.Response(
                                                response.status(), response.problem())));
                return;
            }
        }
        done.accept(new ClientRelay.Response(0, "the connection is closed"));
    }

    private List<SeataConnection> connections(ClientRelay.Resource resource) {
        Scope scope = scopes.find(resource.namespace());
        return scope == null ? List.of() : scope.resources().connections(resource.name());
    }

    private static ClientRelay.Client clientOf(SeataConnection connection) {
        return new ClientRelay.Client(connection.application(), connection.address());
    }
}
