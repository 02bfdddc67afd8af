package io.mainstay.messaging.client;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.api.XaBranch;
import io.mainstay.messaging.api.XaBranch.State;
import io.mainstay.messaging.api.XaId;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.ingress.CommitCommandSender.Decision;
import io.mainstay.messaging.xa.XaResourceManager;
import io.mainstay.messaging.xa.XaResourceManager.Caller;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The XA operations of a [BrokerClient]. Confined to the event loop, where its futures complete.
///
/// The work is stored when it ends. So connections to any nodes can join a branch, and any of them
/// can prepare and complete it.
public final class ClientXaResource {
    private final BrokerClient client;
    private final XaResourceManager manager;
    private final Set<Part> parts = new LinkedHashSet<>();

    ClientXaResource(BrokerClient client, XaResourceManager manager) {
        this.client = client;
        this.manager = manager;
    }

    /// Adds a transaction's work to a branch. After a failure, the caller must [#fail] the branch.
    ///
    /// @param onFinished receives false if the client keeps its deliveries, as after a rollback
    /// @return false if there is no work to store
    public CompletableFuture<Boolean> end(
            XaId xid, ClientTransaction transaction, Consumer<Boolean> onFinished) {
        // After a resume, a client acks the messages of the branch's earlier parts again.
        parts.stream()
                .filter(earlier -> earlier.caller.xid().equals(xid))
                .forEach(earlier -> transaction.exclude(earlier.deliveries));
        Transaction work = transaction.seal();
        if (work.groups().isEmpty()) {
            transaction.releaseToBranch(true);
            return CompletableFuture.completedFuture(false);
        }
        Part part = new Part(callerOf(xid), transaction, work, onFinished);
        parts.add(part);
        manager.addPart(
                part.caller,
                work.groups(),
                onEventLoop(part::onOutcome),
                onEventLoop(part::onAdded));
        return part.stored;
    }

    public CompletableFuture<Result<State>> fail(XaId xid) {
        return call(done -> manager.fail(callerOf(xid), done));
    }

    /// See [XaResourceManager#prepare].
    public CompletableFuture<Result<State>> prepare(XaId xid) {
        return call(done -> manager.prepare(callerOf(xid), done));
    }

    public CompletableFuture<Result<State>> commit(XaId xid, boolean onePhase) {
        return call(done -> manager.commit(callerOf(xid), onePhase, done));
    }

    public CompletableFuture<Result<State>> rollback(XaId xid) {
        return call(done -> manager.rollback(callerOf(xid), done));
    }

    /// Returns the prepared branches of the virtual host.
    public CompletableFuture<Result<List<XaId>>> recover() {
        return this.<Result<List<XaBranch>>>call(manager::list)
                .thenApply(listed -> listed.map(this::preparedOf));
    }

    private List<XaId> preparedOf(List<XaBranch> branches) {
        return branches.stream()
                .filter(
                        branch ->
                                branch.state() == State.PREPARED
                                        && branch.vhost().equals(client.vhostName()))
                .map(XaBranch::xid)
                .toList();
    }

    /// Rolls back the connection's branches that are not prepared.
    void close() {
        parts.forEach(Part::abandon);
    }

    private Caller callerOf(XaId xid) {
        return new Caller(client.vhostName(), xid, client.user().name());
    }

    private <T> CompletableFuture<T> call(Consumer<Consumer<T>> operation) {
        CompletableFuture<T> result = new CompletableFuture<>();
        operation.accept(onEventLoop(result::complete));
        return result;
    }

    private <T> Consumer<T> onEventLoop(Consumer<T> action) {
        return value -> client.core.runOnEventLoop(() -> action.accept(value));
    }

    private final class Part {
        final Caller caller;
        final CompletableFuture<Boolean> stored = new CompletableFuture<>();
        private final ClientTransaction transaction;
        private final Consumer<Boolean> onFinished;
        private Transaction work;
        private List<ClientTransaction.Settled> deliveries = List.of();
        private @Nullable CommitId id;

        Part(
                Caller caller,
                ClientTransaction transaction,
                Transaction work,
                Consumer<Boolean> onFinished) {
            this.caller = caller;
            this.transaction = transaction;
            this.work = work;
            this.onFinished = onFinished;
        }

        void onAdded(Result<CommitId> added) {
            if (!(added instanceof Result.Applied(CommitId part))) {
                onStored(added.message());
                onOutcome(Decision.ABORTED);
                return;
            }
            id = part;
            if (client.isClosed()) {
                abandon();
                return;
            }
            client.session()
                    .commit(
                            new Transaction(
                                    work.publishes(),
                                    work.settlements().stream()
                                            .filter(PendingSettlement::isLogged)
                                            .toList(),
                                    part),
                            success ->
                                    onStored(
                                            success
                                                    ? null
                                                    : "a queue is full or unavailable, or a received message was redelivered"));
        }

        private void onStored(@Nullable String failure) {
            work = new Transaction(List.of(), List.of());
            deliveries = transaction.releaseToBranch(failure == null);
            if (failure == null) {
                stored.complete(true);
            } else {
                stored.completeExceptionally(new ClientException(Kind.UNAVAILABLE, failure));
            }
        }

        /// Requeuing is right for either outcome that another node has applied: a commit has removed
        /// the message.
        void onOutcome(Decision decision) {
            parts.remove(this);
            boolean settles = decision != Decision.ABORTED && stored.isDone();
            if (settles) {
                deliveries.forEach(
                        each ->
                                each.consumer()
                                        .settle(
                                                each.tag(),
                                                false,
                                                decision == Decision.COMMITTED
                                                        ? each.settlement()
                                                        : Settlement.REQUEUE));
            }
            onFinished.accept(settles);
        }

        void abandon() {
            if (id != null) {
                manager.abandon(caller, id);
            }
        }
    }
}
