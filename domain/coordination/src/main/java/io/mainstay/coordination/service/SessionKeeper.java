package io.mainstay.coordination.service;

import io.mainstay.coordination.api.SessionView;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Ends sessions of which nobody has heard for their time, while this node leads their raft group. Otherwise it tells the node that leads who was heard here.
///
/// A [#beat] is a promise: once it is answered, the session lives for its whole time from the call on, whoever leads meanwhile. So a client that counts its time from
/// there knows that its session may be over no later than anybody else does. It holds because
/// - the leader notes the beat first and then asks a majority whether it still leads: who leads after that gives every session its whole time anew;
/// - what the leader decides about silent sessions it decides before it looks whether the beat came too late, or it sees the beat.
final class SessionKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);

    /// After which a beat is given up: its client had better ask another node. Longer than another leader takes.
    private static final long PATIENCE_NANOS = 3_000_000_000L;

    /// So many are looked at in each tick; of more in every second one, and so on, and then silence lasts that much longer.
    private static final int SESSIONS_OF_A_TICK = 10_000;

    private static final int MOST_TICKS_BETWEEN = 5;

    private final Clock time;
    private final CoordinationMachine machine;
    private final RaftGroup group;
    private final PeerRpc questions;
    private final RpcMethod<List<Long>, HeardSessions> heardHere;
    private final Ender ender;
    private final SessionClock clock = new SessionClock();
    private final ConcurrentLinkedQueue<Beat> beats = new ConcurrentLinkedQueue<>();

    /// Sessions whose end is under way. Marks are put under the lock of this.
    private final ConcurrentHashMap<Long, Boolean> ending = new ConcurrentHashMap<>();

    private volatile int leadingTerm = -1;

    /// The term whose sessions the clock watches. Ticker only.
    private int begunTerm = -1;

    /// Ticker only.
    private int ticks;

    /// @param done whether the session lives
    private record Beat(long session, long came, Consumer<Boolean> done) {}

    /// Proposes the end of a session.
    interface Ender {
        void end(SessionView session, Runnable done);
    }

    SessionKeeper(
            Clock time,
            CoordinationMachine machine,
            RaftGroup group,
            PeerRpc questions,
            RpcMethod<List<Long>, HeardSessions> heardHere,
            Ender ender) {
        this.time = time;
        this.machine = machine;
        this.group = group;
        this.questions = questions;
        this.heardHere = heardHere;
        this.ender = ender;
        questions.serve(heardHere, (node, sessions, done) -> heardElsewhere(sessions, done));
        group.addListener(
                new RaftGroup.LeadershipListener() {
                    @Override
                    public void onLeadershipGained(int term) {
                        leadingTerm = term;
                    }

                    @Override
                    public void onLeadershipLost(int term) {
                        leadingTerm = -1;
                    }
                });
    }

    boolean leads() {
        return leadingTerm >= 0;
    }

    /// Notes a sign of life. Any thread.
    void heard(long session) {
        // What strangers make up is not remembered.
        if (machine.session(session) != null) {
            clock.heard(session, time.nanoTime());
        }
    }

    /// See [io.mainstay.coordination.api.Coordination#beat].
    void beat(long session, Consumer<Boolean> done) {
        heard(session);
        if (leads() && group.status().voters().size() == 1) {
            done.accept(lives(session));
        } else {
            beats.add(new Beat(session, time.nanoTime(), done));
        }
    }

    private synchronized boolean lives(long session) {
        // In this order: a mark goes when the session has gone.
        return !ending.containsKey(session) && machine.session(session) != null;
    }

    void tick(long now) {
        List<Beat> here = new ArrayList<>();
        for (Beat beat = beats.poll(); beat != null; beat = beats.poll()) {
            here.add(beat);
        }
        int term = leadingTerm;
        if (term < 0) {
            begunTerm = -1;
            tell(here);
            return;
        }
        if (begunTerm != term) {
            begunTerm = term;
            clock.begin(now);
        }
        if (!here.isEmpty()) {
            whileLeading(
                    term,
                    () -> here.forEach(beat -> beat.done.accept(lives(beat.session))),
                    () -> again(here));
        }
        int between = 1 + machine.sessions().size() / SESSIONS_OF_A_TICK;
        if (++ticks % Math.min(between, MOST_TICKS_BETWEEN) != 0) {
            return;
        }
        for (SessionView session : silent(now)) {
            LOG.info(
                    "session 0x{} ends: nothing was heard of it for {} ms",
                    Long.toHexString(session.id()),
                    session.timeoutMs());
            ender.end(session, () -> ending.remove(session.id()));
        }
    }

    private synchronized List<SessionView> silent(long now) {
        List<SessionView> silent = new ArrayList<>(clock.silent(now, machine.sessions()));
        silent.removeIf(session -> ending.putIfAbsent(session.id(), true) != null);
        return silent;
    }

    /// Runs `sure` if this node still leads in `term` after this call, with everything applied that was committed before; else `unsure`.
    private void whileLeading(int term, Runnable sure, Runnable unsure) {
        group.awaitReadable(() -> (leadingTerm == term ? sure : unsure).run(), why -> unsure.run());
    }

    private void tell(List<Beat> here) {
        TreeSet<Long> sessions = new TreeSet<>(clock.take());
        here.forEach(beat -> sessions.add(beat.session));
        if (sessions.isEmpty()) {
            return;
        }
        int leader = group.status().leader();
        if (leader < 0) {
            // Who leads next gives every session its whole time.
            again(here);
            return;
        }
        questions.call(leader, heardHere, List.copyOf(sessions), said -> told(here, said));
    }

    private void told(List<Beat> here, Optional<HeardSessions> said) {
        if (said.isEmpty() || !said.get().sure()) {
            again(here);
        } else {
            here.forEach(beat -> beat.done.accept(!said.get().ended().contains(beat.session)));
        }
    }

    private void again(List<Beat> late) {
        for (Beat beat : late) {
            if (time.nanoTime() - beat.came < PATIENCE_NANOS) {
                beats.add(beat);
            } else {
                beat.done.accept(false);
            }
        }
    }

    private void heardElsewhere(List<Long> sessions, Consumer<HeardSessions> done) {
        int term = leadingTerm;
        if (term < 0) {
            done.accept(HeardSessions.UNSURE);
            return;
        }
        sessions.forEach(this::heard);
        whileLeading(
                term,
                () ->
                        done.accept(
                                new HeardSessions(
                                        true,
                                        sessions.stream().filter(one -> !lives(one)).toList())),
                () -> done.accept(HeardSessions.UNSURE));
    }
}
