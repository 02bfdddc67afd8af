package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gets a client its session: a new one, or its own on another connection. On the connection's event loop.
final class SessionHandshake {

    private static final Logger LOG = LoggerFactory.getLogger(SessionHandshake.class);

    private final ZooKeeperConnection connection;
    private final Coordination coordination;
    private final ReadOnlyModeTracker readOnlyMode;
    private final ZooKeeperConnectRequest request;

    /// It has its answer: what comes of earlier questions is too late.
    private boolean responded;

    SessionHandshake(ZooKeeperConnection connection, ZooKeeperHead head, ZooKeeperConnectRequest request) {
        this.connection = connection;
        this.coordination = head.coordination();
        this.readOnlyMode = head.readOnlyMode();
        this.request = request;
    }

    /// A client that saw more than this node shows comes from one that knew more, perhaps from a leader that is gone: it waits until this node has caught up.
    void start() {
        if (request.canBeReadOnly() && readOnlyMode.isReadOnly()) {
            acceptReadOnly();
        } else if (request.lastZxidSeen() <= coordination.tree().zxid()) {
            openOrAttach();
        } else {
            coordination.sync(
                    () -> connection.execute(this::onCaughtUp), reason -> connection.execute(this::reject));
        }
    }

    /// Who can live with that reads here: who has its session comes again for it.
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
            // Who went elsewhere meanwhile has its session there.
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

    /// The client keeps the session that it has, for when the others are back.
    private void acceptReadOnly() {
        long existingSession = request.session();
        if (coordination.hasFailed()
                || request.lastZxidSeen() > coordination.tree().zxid()
                || existingSession != 0 && !coordination.isSessionValid(existingSession, request.password())) {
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
        connection.onSessionEstablished(open, request.encodeResponse(open, true, connection.replies()));
    }

    private void openOrAttach() {
        if (request.session() == 0) {
            coordination.openSession(
                    request.timeoutMs(), outcome -> connection.execute(() -> onSessionOutcome(outcome)));
        } else {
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
                    connection.onSessionEstablished(open, request.encodeResponse(open, false, connection.replies()));
            case SessionOutcome.Expired _ ->
                    connection.sendAndClose(request.encodeExpired(connection.replies()));
            case SessionOutcome.Unavailable unavailable -> {
                LOG.info("Cannot establish a session for {}: {}", connection, unavailable.reason());
                connection.close();
            }
        }
    }
}
