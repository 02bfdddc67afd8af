package io.mainstay.head.amqp10;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.head.amqp10.message.JmsNodeType;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.messaging.MessagingSocket;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The server's end of a link.
///
/// ```
/// attaching ── accept ──► attached ── the client detaches, or fail ──► ended
///     └── fail: an attach without a terminus, then a detach ─────────────┘
/// ```
/// A link that the server ended keeps its handle until the client's `detach`.
abstract class Amqp10Link {

    enum Ending {
        /// The client closed the link, which also deletes a durable subscription.
        CLOSED,
        /// The client detached the link, or ended its session or connection.
        DETACHED,
        /// The server ended the link.
        FAILED
    }

    interface Request {
        void run() throws ClientException;
    }

    final Amqp10Session session;
    final Amqp10Connection connection;
    final long handle;

    /// The server's `attach`, until it is sent.
    private @Nullable Attach response;

    private @Nullable DynamicNode dynamicNode;
    private boolean ended;

    Amqp10Link(Amqp10Session session, Attach request) {
        this.session = session;
        this.connection = session.connection;
        this.handle = request.getHandle();
    }

    /// Resolves the terminus, and eventually calls [#accept].
    abstract void onAttach(Attach request) throws ClientException;

    abstract void onFlow(Flow flow) throws ClientException;

    /// An exception closes the connection.
    abstract void onTransfer(Transfer transfer, ByteBuffer payload) throws ClientException;

    /// Frees what the link holds. Called once.
    abstract CompletableFuture<Void> release(Ending ending);

    final void start(Attach request) {
        Attach attach =
                new Attach()
                        .setName(request.getName())
                        .setHandle(handle)
                        .setSenderSettleMode(request.getSenderSettleMode());
        if (request.getRole() == Role.SENDER) {
            Source source = request.getSource();
            attach.setRole(Role.RECEIVER)
                    .setSource(
                            new Source().setAddress(source == null ? null : source.getAddress()));
        } else {
            attach.setRole(Role.SENDER)
                    .setInitialDeliveryCount(0)
                    .setReceiverSettleMode(request.getReceiverSettleMode())
                    .setTarget(
                            new Target()
                                    .setAddress(
                                            request.<Terminus>getTarget() instanceof Target target
                                                    ? target.getAddress()
                                                    : null));
        }
        response = attach;
        attempt(
                () -> {
                    if (request.getUnsettled() != null && !request.getUnsettled().isEmpty()) {
                        throw new ClientException(
                                Kind.UNSUPPORTED, "Resuming unsettled deliveries is not supported");
                    }
                    onAttach(request);
                });
    }

    /// Sends the server's `attach`, unless it is already sent.
    ///
    /// @param completion sets the server's terminus
    final void accept(Consumer<Attach> completion) {
        if (response != null) {
            completion.accept(response);
            session.write(response);
            response = null;
        }
    }

    final boolean isAttached() {
        return response == null && !ended;
    }

    /// Runs a request whose refusal ends only this link.
    final void attempt(Request request) {
        try {
            request.run();
        } catch (ClientException error) {
            fail(error);
        }
    }

    /// Holds back the connection's later frames until `then` has run. A failure ends this link.
    final <T> void await(CompletableFuture<T> future, MessagingSocket.Step<T> then) {
        connection.await(future, value -> attempt(() -> then.accept(value)), this::fail);
    }

    /// Creates a temporary destination that is deleted with this link.
    final void createDynamicNode(
            @Nullable JmsNodeType type,
            @Nullable Map<Symbol, Object> properties,
            MessagingSocket.Step<String> withAddress)
            throws ClientException {
        await(
                DynamicNode.create(connection, type, properties),
                node -> {
                    dynamicNode = node;
                    withAddress.accept(node.address());
                });
    }

    final void deleteWithLink(DynamicNode node) {
        dynamicNode = node;
    }

    final void fail(ClientException error) {
        if (!ended) {
            connection.traffic().onError();
            accept(_ -> {});
            abandon();
            writeDetach(true, error);
        }
    }

    final void abandon() {
        var _ = end(Ending.FAILED);
    }

    final void onDetach(boolean closed) {
        if (!ended) {
            connection.await(
                    end(closed ? Ending.CLOSED : Ending.DETACHED),
                    _ -> writeDetach(closed, null),
                    error -> writeDetach(closed, error));
        }
    }

    private void writeDetach(boolean closed, @Nullable ClientException error) {
        session.write(
                new Detach()
                        .setHandle(handle)
                        .setClosed(closed)
                        .setError(error == null ? null : Amqp10Exception.toCondition(error)));
    }

    final CompletableFuture<Void> end(Ending ending) {
        if (ended) {
            return completedFuture(null);
        }
        ended = true;
        return release(ending)
                .thenCompose(
                        _ ->
                                dynamicNode == null
                                        ? completedFuture(null)
                                        : dynamicNode.delete(connection));
    }
}
