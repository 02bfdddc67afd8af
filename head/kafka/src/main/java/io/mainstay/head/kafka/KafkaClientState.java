package io.mainstay.head.kafka;

import io.mainstay.head.base.ClientPrincipal;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Who is at the other end of a connection, and where they reached this node. Event loop only.
final class KafkaClientState {

    private final String host;
    private final int port;
    private final SocketAddress remote;
    private @Nullable ClientPrincipal principal;
    private @Nullable Runnable cancelPending;
    private final Map<ShareSession.Key, ShareSession> shareSessions = new HashMap<>();
    private @Nullable FetchSession fetchSession;
    private int lastFetchSessionId;
    private final List<Runnable> closeListeners = new ArrayList<>();

    /// @param host the address of this node that the client connected to
    /// @param remote where the client is
    KafkaClientState(String host, int port, SocketAddress remote) {
        this.host = host;
        this.port = port;
        this.remote = remote;
    }

    String host() {
        return host;
    }

    int port() {
        return port;
    }

    SocketAddress remote() {
        return remote;
    }

    /// `null`: not known yet.
    @Nullable ClientPrincipal principal() {
        return principal;
    }

    void setPrincipal(ClientPrincipal authenticated) {
        principal = authenticated;
    }

    /// What is to be given up when the client goes.
    void setPendingCancel(@Nullable Runnable cancel) {
        cancelPending = cancel;
    }

    /// `null`: its requests name all partitions.
    @Nullable FetchSession fetchSession() {
        return fetchSession;
    }

    /// The one before ends.
    void fetchSession(@Nullable FetchSession session) {
        if (fetchSession != null) {
            fetchSession.close();
        }
        fetchSession = session;
    }

    /// The id of the next one.
    int nextFetchSessionId() {
        lastFetchSessionId = lastFetchSessionId == Integer.MAX_VALUE ? 1 : lastFetchSessionId + 1;
        return lastFetchSessionId;
    }

    /// Of members of share groups that read over this connection.
    Map<ShareSession.Key, ShareSession> shareSessions() {
        return shareSessions;
    }

    /// Runs when the client has gone.
    void addCloseListener(Runnable listener) {
        closeListeners.add(listener);
    }

    void onDisconnected() {
        Runnable cancel = cancelPending;
        cancelPending = null;
        if (cancel != null) {
            cancel.run();
        }
        fetchSession(null);
        closeListeners.forEach(Runnable::run);
        closeListeners.clear();
    }
}
