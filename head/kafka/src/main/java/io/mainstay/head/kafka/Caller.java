package io.mainstay.head.kafka;

import io.mainstay.head.base.Principal;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Who is at the other end of a connection, and where they reached this node. Event loop only.
final class Caller {

    private final String host;
    private final int port;
    private final SocketAddress remote;
    private @Nullable Principal principal;
    private @Nullable Runnable waits;
    private final Map<ShareSession.Key, ShareSession> shareSessions = new HashMap<>();
    private @Nullable FetchSession fetchSession;
    private int fetchSessions;
    private final List<Runnable> atEnd = new ArrayList<>();

    /// @param host the address of this node that the client connected to
    /// @param remote where the client is
    Caller(String host, int port, SocketAddress remote) {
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
    @Nullable Principal principal() {
        return principal;
    }

    void entered(Principal who) {
        principal = who;
    }

    /// What is to be given up when the client goes.
    void waits(@Nullable Runnable cancel) {
        waits = cancel;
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
    int nextFetchSession() {
        fetchSessions = fetchSessions == Integer.MAX_VALUE ? 1 : fetchSessions + 1;
        return fetchSessions;
    }

    /// Of members of share groups that read over this connection.
    Map<ShareSession.Key, ShareSession> shareSessions() {
        return shareSessions;
    }

    /// Runs when the client has gone.
    void atEnd(Runnable then) {
        atEnd.add(then);
    }

    void gone() {
        Runnable cancel = waits;
        waits = null;
        if (cancel != null) {
            cancel.run();
        }
        fetchSession(null);
        atEnd.forEach(Runnable::run);
        atEnd.clear();
    }
}
