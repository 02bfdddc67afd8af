package io.mainstay.head.zookeeper;

import io.mainstay.common.NamespaceName;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.head.zookeeper.ReplyOrder.PendingRequest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Binds a connection and its session to the home namespace of the client's user.
///
/// A client opens its session before it logs in, and may log in several times. The binding is
/// therefore made at the first request for znodes that the client is authorized for. It never
/// changes. If the home does, or a user with another home resumes the session, the session is
/// closed: the client would otherwise rely on locks and watches that its new namespace lacks.
///
/// Confined to the connection's event loop, except for [#coordination].
final class NamespaceBinding {

    private static final Logger LOG = LoggerFactory.getLogger(NamespaceBinding.class);

    private final ZooKeeperConnection connection;
    private final Coordination base;
    private volatile Coordination coordination;
    private @Nullable String namespace;

    /// Whether a binding step is queued behind the latest login.
    private boolean isQueued;

    /// Whether the client may have seen znodes in its session on an earlier connection.
    private boolean isResumed;

    private boolean isLost;

    /// @param base the tree in `default`
    NamespaceBinding(ZooKeeperConnection connection, Coordination base) {
        this.connection = connection;
        this.base = base;
        this.coordination = base;
    }

    /// Returns the tree in the bound namespace. Before the binding it is that of `default`, of
    /// which only the zxid may be used.
    Coordination coordination() {
        return coordination;
    }

    void onConnectRequest(ZooKeeperConnectRequest request) {
        isResumed = request.session() != 0 && request.lastZxidSeen() > 0;
    }

    void onLoginRequest() {
        isQueued = false;
    }

    /// Queues the binding if there is none yet. Call before queuing a request for znodes.
    void beforeZnodeRequest() {
        if (namespace == null && !isQueued) {
            isQueued = true;
            connection.order().submitExclusive(this::bind);
        }
    }

    private ZooKeeperAuthorizer authorizer() {
        return connection.authentication().authorizer();
    }

    private void bind(PendingRequest step) {
        isQueued = false;
        String home = namespace == null ? authorizer().readableHome() : null;
        if (home == null) {
            step.completeWithoutResponse();
            return;
        }
        SessionOutcome.Open open = connection.session();
        // Null for the local session of a read-only client, and for a session that has ended.
        SessionView session = base.session(open.session());
        String current = session == null ? home : session.namespace();
        if (current.equals(home)) {
            onBound(home, step);
        } else if (isResumed || connection.isReadOnly() || !current.equals(NamespaceName.DEFAULT)) {
            closeSession(current, home);
        } else {
            base.in(home)
                    .bindSession(
                            open.session(),
                            open.generation(),
                            outcome ->
                                    connection.execute(() -> onBindOutcome(outcome, home, step)));
        }
    }

    private void onBindOutcome(SessionOutcome outcome, String home, PendingRequest step) {
        switch (outcome) {
            case SessionOutcome.Open _ -> onBound(home, step);
            case SessionOutcome.Expired _ -> closeSession(NamespaceName.DEFAULT, home);
            case SessionOutcome.Unavailable _ -> connection.close();
        }
    }

    private void onBound(String home, PendingRequest step) {
        namespace = home;
        connection.identify(home);
        coordination = home.equals(NamespaceName.DEFAULT) ? base : base.in(home);
        step.completeWithoutResponse();
    }

    boolean canRead() {
        return authorizer().canRead() && isInHome();
    }

    boolean canWrite() {
        return authorizer().canWrite() && isInHome();
    }

    private boolean isInHome() {
        if (namespace == null) {
            // The client became authorized after its binding step. It binds when it reconnects.
            connection.close();
            return false;
        }
        return !closeIfHomeChanged();
    }

    /// Closes the session if its user now has another home, and returns whether that is so.
    boolean closeIfHomeChanged() {
        String bound = namespace;
        String home = authorizer().home();
        if (bound != null && home != null && !home.equals(bound)) {
            closeSession(bound, home);
        }
        return isLost;
    }

    /// The client learns that its session has expired when it reconnects.
    private void closeSession(String current, String home) {
        if (isLost) {
            return;
        }
        isLost = true;
        LOG.info(
                "Closing the session of {}: it is in namespace '{}', but the home of its user is '{}'",
                connection,
                current,
                home);
        SessionOutcome.Open open = connection.session();
        if (!connection.isReadOnly()) {
            base.closeSession(open.session(), open.generation(), _ -> {});
        }
        connection.close();
    }
}
