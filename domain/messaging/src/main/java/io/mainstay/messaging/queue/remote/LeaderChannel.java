package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.TopologyOutcome.Reason;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/// What one session, or one log, asks of the node that leads a raft group, and its answers. Any
/// thread may ask; answers come on its executor.
///
/// It outlives the leader: as soon as there is one again it opens there, its [Listener] says what
/// that one must know, and calls that were not answered are made again. A call ends without an
/// answer only if nobody has led the group for too long.
final class LeaderChannel {

    /// Of [RemoteSessionManager]: never a line.
    static final long NOT_OPEN = 0;

    /// Of sessions that came to nothing the latest few are not named.
    private static final int MAX_PREVIOUS_SESSIONS = 15;

    /// Lines are dealt with in the order in which they were made.
    static final Comparator<LeaderChannel> CREATION_ORDER = Comparator.comparingLong(channel -> channel.number);

    final int group;
    private final long number;
    private final RemoteSessionManager manager;
    private final Executor executor;
    private final Listener listener;

    /// In their order. Guarded by this, as everything below.
    private final Map<Long, Call> calls = new LinkedHashMap<>();

    private long lastCall;
    private long id = NOT_OPEN;

    /// Sessions that a leader may know: the last that was heard of, and those behind it.
    private long[] previousSessions = {};

    private int node;

    /// That the leader was known to lead in when the line opened.
    private int term;

    /// Somebody sees to it that it opens.
    private boolean opening;

    private boolean closed;

    private record Call(
            SessionRequest request, Consumer<SessionResponse.CallResponse> onResponse, Runnable onNoResponse, boolean retriable, long sinceMs) {}

    /// Who hears what is told without being asked. On the executor.
    interface Listener {

        /// The line is open at a leader who knows nothing of this session: [#request] what is to be
        /// known there. Holds the line.
        void onOpened();

        void onResponse(SessionResponse response);

        /// Nothing more for the moment.
        void onBatchEnd();

        /// Nobody has led the group for so long that those who wait are refused.
        default void onLeaderTimeout() {}
    }

    /// @param executor runs one task after the other
    LeaderChannel(RemoteSessionManager manager, int group, Executor executor, Listener listener) {
        this.number = manager.nextId();
        this.manager = manager;
        this.group = group;
        this.executor = executor;
        this.listener = listener;
    }

    /// Where it is open, or was last.
    synchronized int node() {
        return node;
    }

    /// Asks at once if the line is open. If not, [Listener#onOpened] is to say it when it opens.
    synchronized void send(SessionRequest request) {
        if (id == NOT_OPEN) {
            scheduleOpen();
        } else {
            manager.send(node, id, SessionRequestCodec.encode(request));
        }
    }

    /// Asks what has an answer.
    ///
    /// @param request given the number of the call
    /// @param onNoResponse runs in place of `onResponse` if no answer comes
    void call(LongFunction<SessionRequest> request, Consumer<SessionResponse.CallResponse> onResponse, Runnable onNoResponse) {
        call(request, onResponse, onNoResponse, true);
    }

    /// As above, of something that has no meaning for the next leader.
    void callOnce(LongFunction<SessionRequest> request, Consumer<SessionResponse.CallResponse> onResponse, Runnable onNoResponse) {
        call(request, onResponse, onNoResponse, false);
    }

    private synchronized void call(
            LongFunction<SessionRequest> request, Consumer<SessionResponse.CallResponse> onResponse, Runnable onNoResponse, boolean retriable) {
        long number = ++lastCall;
        SessionRequest built = request.apply(number);
        calls.put(number, new Call(built, onResponse, onNoResponse, retriable, manager.nowMs()));
        send(built);
    }

    synchronized boolean isOpen() {
        return id != NOT_OPEN;
    }

    /// Nobody asks any more: the leader lets go of what this session has there.
    synchronized void abandon() {
        if (id != NOT_OPEN) {
            send(new SessionRequest.Close(0));
        }
        close();
    }

    /// Nobody asks any more, and the leader knows.
    synchronized void close() {
        manager.unregister(id, this);
        id = NOT_OPEN;
        closed = true;
    }

    private void scheduleOpen() {
        if (!opening && !closed) {
            opening = true;
            execute(this::openNow);
        }
    }

    /// On the executor.
    private synchronized void openNow() {
        if (closed || id != NOT_OPEN) {
            opening = false;
            return;
        }
        QueueClusterView.Leader leader = manager.leader(group);
        if (leader == null) {
            manager.awaitLeader(this);
            return;
        }
        opening = false;
        node = leader.node();
        term = leader.term();
        id = manager.register(this);
        send(new SessionRequest.Open(group, previousSessions));
        previousSessions =
                LongStream.concat(LongStream.of(previousSessions).limit(MAX_PREVIOUS_SESSIONS), LongStream.of(id))
                        .toArray();
        listener.onOpened();
        send(new SessionRequest.Ready());
        calls.values().forEach(call -> send(call.request));
    }

    /// Somebody leads the group since that term: if the line is older it opens anew.
    ///
    /// @param done runs when it has
    void onLeaderElected(int newTerm, Runnable done) {
        boolean submitted =
                execute(
                        () -> {
                            synchronized (this) {
                                if (id != NOT_OPEN && term < newTerm) {
                                    detach();
                                }
                                openNow();
                            }
                            done.run();
                        });
        if (!submitted) {
            done.run();
        }
    }

    /// Tries again, if it is not open. Any thread.
    void retryOpen() {
        execute(this::openNow);
    }

    /// Refuses who waits for longer than that. Any thread.
    void expireCalls(long cutoffMs) {
        List<Call> expired = new ArrayList<>();
        synchronized (this) {
            if (id != NOT_OPEN) {
                return;
            }
            for (Iterator<Call> iterator = calls.values().iterator(); iterator.hasNext(); ) {
                Call call = iterator.next();
                if (call.sinceMs <= cutoffMs) {
                    iterator.remove();
                    expired.add(call);
                }
            }
        }
        execute(
                () -> {
                    expired.forEach(call -> call.onNoResponse.run());
                    listener.onLeaderTimeout();
                });
    }

    /// The link's thread.
    ///
    /// @param session that was told
    void onReceived(long session, ByteBuffer responses) {
        execute(
                () -> {
                    if (!confirmSession(session)) {
                        return;
                    }
                    manager.onLeaderConfirmed(group, node());
                    SessionFieldReader in = new SessionFieldReader(responses);
                    while (in.hasMore()) {
                        handle(SessionResponseCodec.decode(in));
                    }
                    listener.onBatchEnd();
                });
    }

    /// Whether that is the open one, which the leader knows then.
    private synchronized boolean confirmSession(long session) {
        if (id != session) {
            return false;
        }
        if (previousSessions.length > 1) {
            previousSessions = new long[] {id};
        }
        return true;
    }

    private void handle(SessionResponse response) {
        switch (response) {
            // It is about to say so of the whole session.
            case SessionResponse.Rejected rejected when rejected.reason() == Reason.INACCESSIBLE -> onDisconnected();
            case SessionResponse.NotSubscribed rejected when rejected.reason() == Reason.INACCESSIBLE -> onDisconnected();
            case SessionResponse.CallResponse callResponse -> {
                Call call = removeCall(callResponse.call());
                if (call != null) {
                    call.onResponse.accept(callResponse);
                }
            }
            case SessionResponse.NotLeader _ -> {
                manager.onNotLeader(group, node());
                onDisconnected();
            }
            default -> listener.onResponse(response);
        }
    }

    private synchronized @Nullable Call removeCall(long call) {
        return calls.remove(call);
    }

    /// The leader can be reached no more, or is none: goes on with the next one. Any thread.
    void onDisconnected() {
        List<Call> failed = new ArrayList<>();
        synchronized (this) {
            if (id == NOT_OPEN) {
                return;
            }
            detach();
            calls.values()
                    .removeIf(
                            call -> {
                                if (!call.retriable) {
                                    failed.add(call);
                                }
                                return !call.retriable;
                            });
            if (!closed && !opening) {
                opening = true;
                manager.awaitLeader(this);
            }
        }
        execute(() -> failed.forEach(call -> call.onNoResponse.run()));
    }

    private void detach() {
        manager.unregister(id);
        id = NOT_OPEN;
    }

    /// @return false if nothing runs any more
    boolean execute(Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            // The event loop has ended, and its connections with it.
            return false;
        }
    }
}
