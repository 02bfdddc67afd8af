package io.mainstay.messaging.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.message.FieldTable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Looks up, declares, binds and deletes for a [BrokerClient].
///
/// A request is repeated before it fails for a reason that may be transient: this node's topology may lag behind another node's, and a client that has just disconnected may still own its queue.
public final class ClientTopology {
    private static final int MAX_NAME_BYTES = 255;

    private final BrokerClient client;
    private final MessagingClient<ClientException> core;

    ClientTopology(BrokerClient client) {
        this.client = client;
        this.core = client.core;
    }

    /// Authorizes and applies a change to an exchange or a binding, or declares a queue.
    public CompletableFuture<TopologyUpdate> change(TopologyChange change) {
        return retrying(
                () -> {
                    checkNames(change);
                    return propose(new TopologyAuthorizer<>(core).authorize(change));
                });
    }

    /// Applies a change that the server makes on its own authority, without the user's permissions.
    public CompletableFuture<TopologyUpdate> changeUnchecked(TopologyChange change) {
        return retrying(() -> propose(change));
    }

    private CompletableFuture<TopologyUpdate> propose(TopologyChange change) {
        CompletableFuture<TopologyUpdate> result = new CompletableFuture<>();
        core.change(change, outcome -> complete(result, outcome));
        return result;
    }

    /// Prepares the virtual host for [ClientPublisher#schedule].
    public CompletableFuture<Void> enableScheduling() {
        return retrying(
                        () ->
                                ScheduledDelivery.queue(client.vhost()) != null
                                        ? CompletableFuture.completedFuture(
                                                TopologyUpdate.UNCHANGED.value())
                                        : propose(
                                                ScheduledDelivery.declaration(client.vhostName())))
                .thenAccept(_ -> {});
    }

    /// Completes a future with the outcome of a change.
    public static void complete(
            CompletableFuture<TopologyUpdate> result, Result<TopologyUpdate> outcome) {
        switch (outcome) {
            case Result.Applied(TopologyUpdate done) -> result.complete(done);
            case Result.Rejected(var reason, String message) ->
                    result.completeExceptionally(ClientException.of(reason, message));
            case Result.Unknown(String message) ->
                    result.completeExceptionally(new ClientException(Kind.UNKNOWN, message));
        }
    }

    private static void checkNames(TopologyChange change) throws ClientException {
        switch (change) {
            case TopologyChange.DeclareQueue declare -> checkLength("queue name", declare.name());
            case TopologyChange.DeclareExchange declare ->
                    checkLength("exchange name", declare.name());
            case TopologyChange.Bind bind -> checkLength("routing key", bind.routingKey());
            default -> {}
        }
    }

    /// Checks that a name fits the stored format of a message.
    public static void checkLength(String what, String name) throws ClientException {
        if (name.length() > MAX_NAME_BYTES / 3 && name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
            throw new ClientException(
                    Kind.INVALID, "%s is longer than %s bytes".formatted(what, MAX_NAME_BYTES));
        }
    }

    /// @param name empty for a generated name
    public CompletableFuture<QueueView> declareQueue(
            String name,
            boolean durable,
            boolean autoDelete,
            boolean exclusive,
            FieldTable arguments) {
        return change(
                        new TopologyChange.DeclareQueue(
                                client.vhostName(),
                                name,
                                durable,
                                autoDelete,
                                exclusive ? client.id() : "",
                                arguments))
                .thenApply(done -> Check.present(done.queue(), "declare result contains no queue"));
    }

    /// Returns an existing queue as it is, and declares a missing one.
    public CompletableFuture<QueueView> ensureQueue(
            String name,
            boolean durable,
            boolean autoDelete,
            boolean exclusive,
            FieldTable arguments) {
        VhostView vhost = client.messaging().topology().view().vhost(client.vhostName());
        if (vhost != null
                && vhost.queue(name) instanceof QueueView existing
                && !(exclusive && existing.isExclusive())) {
            return CompletableFuture.completedFuture(existing);
        }
        CompletableFuture<QueueView> declared =
                declareQueue(name, durable, autoDelete, exclusive, arguments);
        // Another client may have declared it differently meanwhile.
        return exclusive
                ? declared
                : declared.exceptionallyCompose(
                        _ -> queue(name).exceptionallyCompose(_ -> declared));
    }

    public CompletableFuture<TopologyUpdate> bind(
            String queue, String exchange, String key, FieldTable arguments) {
        return change(
                new TopologyChange.Bind(
                        client.vhostName(), exchange, queue, false, key, arguments));
    }

    public CompletableFuture<TopologyUpdate> unbind(
            String queue, String exchange, String key, FieldTable arguments) {
        return change(
                new TopologyChange.Unbind(
                        client.vhostName(), exchange, queue, false, key, arguments));
    }

    /// Finds the bindings that differ only in their arguments. Needs the permissions to remove them.
    public CompletableFuture<List<BindingView>> bindings(
            String source, String destination, boolean toExchange, String key) {
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        core.refresh(() -> refreshed.complete(null));
        Attempt<List<BindingView>> find =
                () -> {
                    new TopologyAuthorizer<>(core)
                            .authorize(
                                    new TopologyChange.Unbind(
                                            client.vhostName(),
                                            source,
                                            destination,
                                            toExchange,
                                            key,
                                            FieldTable.EMPTY));
                    return CompletableFuture.completedFuture(
                            core.vhost().bindingsTo(destination, toExchange).stream()
                                    .filter(
                                            each ->
                                                    each.source().equals(source)
                                                            && each.routingKey().equals(key))
                                    .toList());
                };
        return refreshed.thenCompose(_ -> retrying(find));
    }

    /// Finds a queue. Checks neither permissions nor its owner.
    public CompletableFuture<QueueView> queue(String name) {
        return retrying(
                () -> CompletableFuture.completedFuture(core.requireQueue(core.vhost(), name)));
    }

    /// Finds an exchange. Checks no permissions.
    public CompletableFuture<ExchangeView> exchange(String name) {
        return retrying(
                () -> CompletableFuture.completedFuture(core.requireExchange(core.vhost(), name)));
    }

    /// Returns the number of deleted messages; 0 if the queue does not exist.
    public CompletableFuture<Long> deleteQueue(String name, boolean ifUnused, boolean ifEmpty) {
        return retrying(
                        () -> {
                            core.permissions().checkQueue(Operation.CONFIGURE, name);
                            QueueView queue = core.requireAccessibleQueue(name);
                            return count(
                                    done -> core.session().delete(queue, ifUnused, ifEmpty, done));
                        })
                .exceptionallyCompose(
                        error ->
                                ClientException.of(error).kind() == Kind.NOT_FOUND
                                        ? CompletableFuture.completedFuture(0L)
                                        : CompletableFuture.failedFuture(error));
    }

    /// Returns the number of dropped messages.
    public CompletableFuture<Long> purgeQueue(String name) {
        return retrying(
                () -> {
                    core.permissions().checkQueue(Operation.READ, name);
                    QueueView queue = core.requireAccessibleQueue(name);
                    if (queue.type() == QueueView.Type.STREAM) {
                        throw core.errors().unsupportedByStreams("purge", queue);
                    }
                    return count(done -> core.session().purge(queue, done));
                });
    }

    private CompletableFuture<Long> count(Consumer<Consumer<CountOutcome>> operation) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        client.flush();
        operation.accept(
                outcome -> {
                    switch (outcome) {
                        case CountOutcome.Done(long messages) -> result.complete(messages);
                        case CountOutcome.Rejected(var reason, String message) ->
                                result.completeExceptionally(ClientException.of(reason, message));
                    }
                });
        return result;
    }

    public CompletableFuture<QueueStats> inspect(String name) {
        return retrying(
                () -> {
                    CompletableFuture<QueueStats> result = new CompletableFuture<>();
                    client.flush();
                    core.session()
                            .inspect(
                                    core.requireAccessibleQueue(name),
                                    result::complete,
                                    rejected ->
                                            result.completeExceptionally(
                                                    ClientException.of(
                                                            rejected.reason(),
                                                            rejected.message())));
                    return result;
                });
    }

    interface Attempt<T> {
        CompletableFuture<T> run() throws ClientException;
    }

    <T> CompletableFuture<T> retrying(Attempt<T> attempt) {
        CompletableFuture<T> result = new CompletableFuture<>();
        run(attempt, result, false, 0);
        return result;
    }

    private <T> void run(
            Attempt<T> attempt, CompletableFuture<T> result, boolean refreshed, int retries) {
        CompletableFuture<T> running;
        try {
            client.checkOpen();
            running = attempt.run();
        } catch (ClientException | RuntimeException e) {
            running = CompletableFuture.failedFuture(e);
        }
        var _ =
                running.whenComplete(
                        (value, failure) -> {
                            if (failure == null) {
                                result.complete(value);
                                return;
                            }
                            ClientException error = ClientException.of(failure);
                            if (error.kind() == Kind.NOT_FOUND && !refreshed) {
                                core.refresh(() -> run(attempt, result, true, retries));
                            } else if (error.kind() == Kind.QUEUE_LOCKED
                                    && retries < BrokerClient.MAX_LOCK_RETRIES) {
                                Runnable retry = () -> run(attempt, result, refreshed, retries + 1);
                                core.afterLostOwner(
                                        () -> client.transport.retryAfterCleanup(retries, retry));
                            } else {
                                result.completeExceptionally(error);
                            }
                        });
    }
}
