package io.mainstay.head.openwire;

import io.mainstay.head.messaging.MessagingSocket;
import io.mainstay.head.openwire.wire.OpenWireFrameWriter;
import io.mainstay.head.openwire.wire.OpenWireRequest;
import io.mainstay.head.openwire.wire.OpenWireRequest.Command;
import io.mainstay.head.openwire.wire.OpenWireRequest.Commit;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConnectionInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConsumerControl;
import io.mainstay.head.openwire.wire.OpenWireRequest.KeepAlive;
import io.mainstay.head.openwire.wire.OpenWireRequest.MessageAck;
import io.mainstay.head.openwire.wire.OpenWireRequest.MessagePull;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveConsumer;
import io.mainstay.head.openwire.wire.OpenWireRequest.Rollback;
import io.mainstay.head.openwire.wire.OpenWireRequest.Send;
import io.mainstay.head.openwire.wire.OpenWireRequest.Xa;
import io.mainstay.head.openwire.wire.OpenWireRequest.XaOperation;
import io.mainstay.head.openwire.wire.OpenWireRequest.XaRecover;
import io.mainstay.messaging.client.ClientException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Writes the responses of one connection, and maps failures to JMS exceptions. Confined to the
/// event loop.
final class OpenWireResponder {

    private static final Logger LOG = LoggerFactory.getLogger(OpenWireResponder.class);

    /// A `failover:` client reconnects at once, so this limits its rate.
    private static final long DISCONNECT_DELAY_MS = 500;

    private final MessagingSocket socket;
    private String jmsPackage = "javax.jms.";
    private boolean faultTolerant;
    private boolean restoring;
    private boolean restoringXa;
    private boolean hasLoggedAsyncError;

    OpenWireResponder(MessagingSocket socket) {
        this.socket = socket;
    }

    void useJakartaExceptions() {
        jmsPackage = "jakarta.jms.";
    }

    /// Follows the restore after a reconnect. Its end is not announced, and so is assumed at the
    /// first command that cannot precede a replayed transaction.
    void onCommand(Command command) {
        restoringXa &= mayPrecedeXaReplay(command);
        switch (command) {
            case ConnectionInfo info -> {
                faultTolerant = info.faultTolerant();
                restoring = info.reconnect();
                restoringXa = restoring;
            }
            case Commit _, Rollback _, ConsumerControl _, MessagePull _, RemoveConsumer _ ->
                    restoring = false;
            case Send send -> restoring &= send.transaction() != OpenWireRequest.NO_TRANSACTION;
            case MessageAck ack -> restoring &= ack.transaction() != OpenWireRequest.NO_TRANSACTION;
            default -> {}
        }
    }

    private static boolean mayPrecedeXaReplay(Command command) {
        return switch (command) {
            case Commit _,
                    ConsumerControl _,
                    MessagePull _,
                    RemoveConsumer _,
                    XaRecover _,
                    KeepAlive _ ->
                    false;
            case Xa xa -> xa.operation() != XaOperation.COMMIT_ONE_PHASE;
            default -> true;
        };
    }

    /// Like [#isRestoring], but errs only towards true: a replayed XA branch may have committed.
    boolean isRestoringXa() {
        return restoringXa;
    }

    void onRestored() {
        restoring = false;
        restoringXa = false;
    }

    /// Whether the client reconnects, and resends the requests that got no response.
    boolean isFaultTolerant() {
        return faultTolerant;
    }

    /// Whether the current command may be replayed from an earlier socket.
    boolean isRestoring() {
        return restoring;
    }

    OpenWireFrameWriter frame() {
        return new OpenWireFrameWriter(socket.channel().alloc());
    }

    void succeed(OpenWireRequest request) {
        if (request.needsResponse()) {
            socket.write(frame().response(request.id()));
        }
    }

    /// Holds back later commands, and responds with the outcome of `operation`.
    void respondAfter(OpenWireRequest request, CompletableFuture<?> operation) {
        socket.await(operation, _ -> succeed(request), failure -> reject(request, failure));
    }

    /// Reports a failure, or has a `failover:` client retry if the failure is temporary.
    void reject(OpenWireRequest request, ClientException failure) {
        if (faultTolerant && isTemporary(failure)) {
            LOG.info(
                    "Disconnecting OpenWire client {} so that it retries: {}",
                    socket.channel().remoteAddress(),
                    failure.getMessage());
            disconnectSoon();
        } else {
            writeError(request, exceptionClass(failure), String.valueOf(failure.getMessage()));
        }
    }

    /// @param exception the simple name of a JMS exception
    void reject(OpenWireRequest request, String exception, @Nullable String message) {
        writeError(request, jmsPackage + exception, String.valueOf(message));
    }

    private void writeError(OpenWireRequest request, String exceptionClass, String message) {
        socket.traffic().onError();
        if (request.needsResponse()) {
            socket.write(frame().exceptionResponse(request.id(), exceptionClass, message));
        }
        // The client ignores the response to a command that it replays.
        if (!request.needsResponse() || restoring) {
            socket.write(frame().connectionError(exceptionClass, message));
            if (!hasLoggedAsyncError) {
                hasLoggedAsyncError = true;
                LOG.warn(
                        "Rejected an asynchronous command of OpenWire client {}: {}",
                        socket.channel().remoteAddress(),
                        message);
            }
        }
    }

    /// Tells the client why its socket is about to close, unless it recovers by itself.
    void onFatalError(ClientException failure) {
        if (!(faultTolerant && isTemporary(failure))) {
            socket.write(
                    frame().connectionError(
                                    exceptionClass(failure), String.valueOf(failure.getMessage())));
        }
    }

    /// Handles no further command, and closes the socket after a pause.
    void disconnectSoon() {
        socket.await(pause(), _ -> socket.close());
    }

    CompletableFuture<Void> pause() {
        CompletableFuture<Void> paused = new CompletableFuture<>();
        var _ =
                socket.channel()
                        .eventLoop()
                        .schedule(
                                () -> paused.complete(null),
                                DISCONNECT_DELAY_MS,
                                TimeUnit.MILLISECONDS);
        return paused;
    }

    private static boolean isTemporary(ClientException failure) {
        return switch (failure.kind()) {
            case UNAVAILABLE, UNKNOWN, SHUTDOWN -> true;
            default -> false;
        };
    }

    private String exceptionClass(ClientException failure) {
        return switch (failure.kind()) {
            // Only this class makes a failover client give up a login.
            case LOGIN_REFUSED, VHOST_REFUSED, ACCESS_REFUSED -> "java.lang.SecurityException";
            case LIMIT_REACHED -> jmsPackage + "ResourceAllocationException";
            case NOT_FOUND, QUEUE_LOCKED -> jmsPackage + "InvalidDestinationException";
            default -> jmsPackage + "JMSException";
        };
    }
}
