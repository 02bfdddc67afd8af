package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.state.QueueMachine;
import io.mainstay.messaging.queue.state.QueueState;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/// The streams of one raft group that clients of this node read from the copy that it has, whoever leads the group: every member has the same messages at the same offsets, and
/// shows them when they are committed.
///
/// A reader begins when the copy has everything that was confirmed before it asked. From a copy that stays behind, as that of a node that was away for long, its readers go on to
/// the leader; a change of the leader is nothing to them.
///
/// Apply thread only, but for what says otherwise.
final class StreamCopies {

    /// A copy that takes longer to catch up is none to read from.
    private static final long PATIENCE_MS = 20_000;

    /// How often it is looked whether the copy is behind, where somebody reads or it was so.
    private static final long LOOK_EVERY_MS = 1_000;

    private final Dispatcher dispatcher;
    private final RaftGroup group;
    private final QueueMachine machine;

    /// By id: those that were read since this node knows them.
    private final Map<Long, StreamCopy> streams = new LinkedHashMap<>();

    /// Those with something to do in the next turn.
    private final Set<StreamCopy> dirty = new LinkedHashSet<>();

    private final Queue<Moment> moments = new ConcurrentLinkedQueue<>();

    /// Whether somebody reads, for the ticker's thread.
    private volatile boolean read;

    /// Whether the copy was last seen to be far behind: nobody begins to read it.
    private volatile boolean behind;

    private volatile boolean looking;
    private long lookedAtMs;

    /// Somebody waits for the copy to be as new as the question.
    private static final class Moment {
        final Runnable recent;

        /// Runs in a turn if there is no leader that could tell what is new; `null`: asks again.
        final @Nullable Runnable away;

        /// Runs in place of `recent` if that takes too long; in a turn, unless the raft group was given up.
        final Runnable late;

        final long untilMs;
        volatile boolean again;

        Moment(Runnable recent, @Nullable Runnable away, Runnable late, long untilMs) {
            this.recent = recent;
            this.away = away;
            this.late = late;
            this.untilMs = untilMs;
        }
    }

    StreamCopies(Dispatcher dispatcher, RaftGroup group, QueueMachine machine) {
        this.dispatcher = dispatcher;
        this.group = group;
        this.machine = machine;
    }

    // --- readers ---------------------------------------------------------------------------------

    /// Has a reader begin when it may. Any thread.
    ///
    /// @param begin runs in a turn
    /// @param elsewhere runs in its place, on any thread, if this copy is none to read from at the moment
    void begin(StreamOffset from, Runnable begin, Runnable elsewhere) {
        if (behind || group.isPermanentlyFenced()) {
            elsewhere.run();
            return;
        }
        // What these mean does not depend on what came last: there may be no leader to ask.
        boolean anywhere = from instanceof StreamOffset.First || from instanceof StreamOffset.At;
        whenRecent(begin, anywhere ? begin : null, elsewhere);
    }

    /// The stream, for a reader that is new; `null` if it is deleted.
    @Nullable StreamCopy open(QueueView stream) {
        if (dispatcher.topology().queue(stream.id()) == null) {
            return null;
        }
        StreamCopy known = streams.get(stream.id());
        if (known == null) {
            known = new StreamCopy(dispatcher, stream);
            streams.put(stream.id(), known);
            known.show(machine.queue(stream.id()));
        }
        read = true;
        touch(known);
        return known;
    }

    /// The stream, for who reads it; `null` if it is gone.
    @Nullable StreamCopy use(long id) {
        StreamCopy stream = streams.get(id);
        if (stream != null) {
            touch(stream);
        }
        return stream;
    }

    // --- what the copy hears ---------------------------------------------------------------------

    /// @param deleted ids of queues that are gone from the log
    void applied(Collection<QueueState> changed, Collection<Long> deleted) {
        if (!streams.isEmpty()) {
            deleted.forEach(id -> show(id, null));
            changed.forEach(state -> show(state.id(), state));
        }
    }

    private void show(long id, @Nullable QueueState state) {
        StreamCopy stream = streams.get(id);
        if (stream != null) {
            stream.show(state);
            touch(stream);
        }
    }

    /// Everything is as a snapshot has it.
    void restored() {
        streams.keySet().forEach(id -> show(id, machine.queue(id)));
    }

    /// These are deleted.
    void gone(Collection<Long> deleted) {
        if (streams.isEmpty()) {
            return;
        }
        for (long id : deleted) {
            StreamCopy stream = streams.remove(id);
            if (stream != null) {
                dirty.remove(stream);
                stream.end(Refusals.notFound(stream.view));
                dispatcher.readHere(stream);
            }
        }
    }

    // --- turns -----------------------------------------------------------------------------------

    void touch(StreamCopy stream) {
        dirty.add(stream);
    }

    /// Whether a turn has something to do here.
    boolean isWaiting() {
        return !dirty.isEmpty();
    }

    /// Gives away what can be given; returns whether there is more to do at once.
    boolean deliver() {
        if (dirty.isEmpty()) {
            return false;
        }
        for (StreamCopy stream : List.copyOf(dirty)) {
            dirty.remove(stream);
            Dispatcher.guarded(
                    () -> {
                        if (stream.deliver()) {
                            dirty.add(stream);
                        }
                    });
            if (streams.get(stream.view.id()) == stream) {
                dispatcher.readHere(stream);
            }
        }
        return !dirty.isEmpty();
    }

    // --- a copy that is behind -------------------------------------------------------------------

    /// See [Moment].
    private void whenRecent(Runnable recent, @Nullable Runnable away, Runnable late) {
        Moment moment = new Moment(recent, away, late, dispatcher.monotonicMs() + PATIENCE_MS);
        moments.add(moment);
        ask(moment);
    }

    private void ask(Moment moment) {
        group.awaitReadable(
                () -> end(moment, moment.recent),
                why -> {
                    if (moment.away == null) {
                        moment.again = true;
                    } else {
                        end(moment, moment.away);
                    }
                });
    }

    private void end(Moment moment, Runnable then) {
        if (!moments.remove(moment)) {
            return;
        }
        if (group.isPermanentlyFenced()) {
            // There are no turns any more.
            moment.late.run();
        } else {
            dispatcher.submit(then);
        }
    }

    /// The ticker's thread.
    void tick(long nowMs) {
        for (Moment moment : moments) {
            if (moment.untilMs <= nowMs) {
                end(moment, moment.late);
            } else if (moment.again) {
                moment.again = false;
                ask(moment);
            }
        }
        if (group.isPermanentlyFenced()) {
            if (read) {
                // Nobody else is here: there are no turns any more.
                leave();
                dispatcher.flushOutlets();
            }
        } else if ((read || behind) && !looking && nowMs - lookedAtMs >= LOOK_EVERY_MS) {
            lookedAtMs = nowMs;
            looking = true;
            // Where there is no leader nobody has more to give.
            whenRecent(this::looked, this::looked, this::leave);
        }
    }

    private void looked() {
        looking = false;
        behind = false;
        read = streams.values().stream().anyMatch(StreamQueue::isRead);
    }

    /// Its readers go on elsewhere.
    private void leave() {
        looking = false;
        behind = true;
        read = false;
        for (StreamCopy stream : streams.values()) {
            stream.end(dispatcher.inaccessible(stream.view));
            dispatcher.readHere(stream);
        }
        streams.clear();
        dirty.clear();
    }
}
