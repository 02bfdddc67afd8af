package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles a client's connect request: opens a new session or reattaches an existing one. Confined
/// to the connection's event loop.
final class SessionHandshake {

    private static final Logger LOG = LoggerFactory.getLogger(SessionHandshake.class);

    private final ZooKeeperConnection connection;
    private final Coordination coordination;
    private final ReadOnlyModeTracker readOnlyMode;
    private final ZooKeeperConnectRequest request;

    /// Set once the client has a response. Later results of earlier calls are then ignored.
    private boolean responded;

    SessionHandshake(
            ZooKeeperConnection connection, ZooKeeperHead head, ZooKeeperConnectRequest request) {
        this.connection = connection;
        this.coordination = head.coordination();
        this.readOnlyMode = head.readOnlyMode();
        this.request = request;
    }

    /// Starts the handshake. A client that has seen a newer zxid than this node has applied,
    /// perhaps on a failed leader, waits until this node has caught up.
    void start() {
        if (request.canBeReadOnly() && readOnlyMode.isReadOnly()) {
            acceptReadOnly();
        } else if (request.lastZxidSeen() <= coordination.tree().zxid()) {
            openOrAttach();
        } else {
            coordination.sync(
                    () -> connection.execute(this::onCaughtUp),
                    reason -> connection.execute(this::reject));
        }
    }

    /// Switches a client that accepts read-only mode to it. A client that already has its session
    /// is disconnected, so that it reconnects read-only.
    void onReadOnlyMode() {
        if (!request.canBeReadOnly() || responded || !connection.isOpen()) {
            return;
        }
        if (connection.sessionId() == 0) {
            acceptReadOnly();
        } else {
            connection.close();
        }
    }

    private void onCaughtUp() {
        if (responded) {
            return;
        }
        if (request.lastZxidSeen() > coordination.tree().zxid()) {
            reject();
        } else if (connection.isOpen()) {
            // Only if still connected: a client that has left may have its session on another node.
            openOrAttach();
        }
    }

    private void reject() {
        if (responded) {
            return;
        }
        LOG.info(
                "Rejected {}: it has seen zxid 0x{}, but this node is at 0x{}; it must try another node",
                connection,
                Long.toHexString(request.lastZxidSeen()),
                Long.toHexString(coordination.tree().zxid()));
        connection.close();
    }

    /// Accepts the client as read-only. It keeps its existing session for when the partition heals.
    private void acceptReadOnly() {
        long existingSession = request.session();
        if (coordination.hasFailed()
                || request.lastZxidSeen() > coordination.tree().zxid()
                || existingSession != 0
                        && !coordination.isSessionValid(existingSession, request.password())) {
            reject();
            return;
        }
        SessionOutcome.Open open =
                new SessionOutcome.Open(
                        existingSession == 0 ? readOnlyMode.nextLocalSessionId() : existingSession,
                        coordination.limits().negotiateTimeoutMs(request.timeoutMs()),
                        request.password(),
                        0,
                        coordination.tree().zxid());
        responded = true;
        connection.setReadOnly();
        connection.onSessionEstablished(
                open, request.encodeResponse(open, true, connection.replies()));
    }

    private void openOrAttach() {
        if (request.session() == 0) {
            coordination.openSession(
                    request.timeoutMs(),
                    outcome -> connection.execute(() -> onSessionOutcome(outcome)));
        } else {
            connection.stats().recordSessionResume();
            coordination.attachSession(
                    request.session(),
                    request.password(),
                    request.timeoutMs(),
                    outcome -> connection.execute(() -> onSessionOutcome(outcome)));
        }
    }

    private void onSessionOutcome(SessionOutcome outcome) {
        if (responded) {
            return;
        }
        switch (outcome) {
            case SessionOutcome.Open open ->
                    connection.onSessionEstablished(
                            open, request.encodeResponse(open, false, connection.replies()));
            case SessionOutcome.Expired _ ->
                    connection.sendAndClose(request.encodeExpired(connection.replies()));
            case SessionOutcome.Unavailable unavailable -> {
                LOG.info("Cannot establish a session for {}: {}", connection, unavailable.reason());
                connection.close();
            }
        }
    }
}
