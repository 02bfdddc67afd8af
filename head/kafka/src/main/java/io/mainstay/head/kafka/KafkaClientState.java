package io.mainstay.head.kafka;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.base.traffic.ClientTraffic;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

import javax.net.ssl.SSLSession;

/// The state of one client connection: its addresses, its principal, and its fetch and share
/// sessions. Confined to the event loop.
final class KafkaClientState {

    private final String host;
    private final int port;
    private final SocketAddress remote;
    private final ClientTraffic traffic;
    private final Supplier<@Nullable SSLSession> tls;
    private @Nullable Principal principal;
    private @Nullable Runnable cancelPending;
    private final Map<ShareSession.Key, ShareSession> shareSessions = new HashMap<>();
    private @Nullable FetchSession fetchSession;
    private int lastFetchSessionId;
    private @Nullable RemoteFetcher remoteFetcher;
    private final List<Runnable> closeListeners = new ArrayList<>();

    /// @param host the address of this node that the client connected to
    /// @param remote the client's address
    /// @param tls supplies the connection's TLS session, or `null` for plaintext
    KafkaClientState(
            String host,
            int port,
            SocketAddress remote,
            Supplier<@Nullable SSLSession> tls,
            ClientTraffic traffic) {
        this.traffic = traffic;
        this.tls = tls;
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

    ClientTraffic traffic() {
        return traffic;
    }

    SocketAddress remote() {
        return remote;
    }

    ClientLogin login(Authenticator authenticator) {
        return new ClientLogin(authenticator, remote, tls.get());
    }

    /// Returns the principal, or `null` if the client is not authenticated yet.
    @Nullable Principal principal() {
        return principal;
    }

    void setPrincipal(Principal authenticated) {
        principal = authenticated;
    }

    /// Sets the action that cancels the pending long poll if the client disconnects.
    void setPendingCancel(@Nullable Runnable cancel) {
        cancelPending = cancel;
    }

    /// Returns the fetch session, or `null` if the client sends full fetch requests.
    @Nullable FetchSession fetchSession() {
        return fetchSession;
    }

    /// Sets the fetch session and closes the previous one.
    void fetchSession(@Nullable FetchSession session) {
        if (fetchSession != null) {
            fetchSession.close();
        }
        fetchSession = session;
    }

    RemoteFetcher remoteFetcher(ResponseMemory memory, ScheduledExecutorService loop) {
        if (remoteFetcher == null) {
            remoteFetcher = new RemoteFetcher(memory, loop);
            closeListeners.add(remoteFetcher::close);
        }
        return remoteFetcher;
    }

    int nextFetchSessionId() {
        lastFetchSessionId = lastFetchSessionId == Integer.MAX_VALUE ? 1 : lastFetchSessionId + 1;
        return lastFetchSessionId;
    }

    /// Returns the sessions of the share group members that use this connection.
    Map<ShareSession.Key, ShareSession> shareSessions() {
        return shareSessions;
    }

    /// Registers an action to run when the client disconnects.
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
