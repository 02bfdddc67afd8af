package io.mainstay.kernel.runtime;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.platform.TimerService;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/// A [ReplicatedService]'s state machine in one raft group on this node, for as long as the node
/// hosts that group. A group that leaves and returns gets a new replica with a new state machine.
/// Thread-safe.
///
/// @param <M> the state machine
/// @param <R> its reply type
public final class Replica<M, R> {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    private static final int NOT_LEADER = -1;

    private final RaftGroup group;
    private final M machine;
    private final TimerService timers;
    private final CommandWriter<R> writer;
    private final CommandWriter<R> freeingWriter;
    private final Scope scope = new Scope();
    private volatile int leaderTerm = NOT_LEADER;

    Replica(
            RaftGroup group,
            M machine,
            TimerService timers,
            CommandWriter<R> writer,
            CommandWriter<R> freeingWriter) {
        this.group = group;
        this.machine = machine;
        this.timers = timers;
        this.writer = writer;
        this.freeingWriter = freeingWriter;
        onLeader(
                leader -> {
                    leaderTerm = leader.term();
                    return () -> leaderTerm = NOT_LEADER;
                });
    }

    /// Returns the id of the raft group.
    public int id() {
        return group.id();
    }

    public RaftGroup group() {
        return group;
    }

    /// Other threads than the apply thread may read only the machine's published views.
    public M machine() {
        return machine;
    }

    /// Whether this replica is the leader and has applied all earlier terms.
    public boolean isLeader() {
        return leaderTerm != NOT_LEADER;
    }

    /// Returns the term that this replica leads, or -1.
    public int leaderTerm() {
        return leaderTerm;
    }

    /// See [CommandWriter#write].
    public void write(EncodedCommand command, Consumer<Result<R>> done) {
        writerFor(command).write(command, done);
    }

    /// See [CommandWriter#writeAsLeader].
    public void writeAsLeader(EncodedCommand command, Consumer<Result<R>> done) {
        writerFor(command).writeAsLeader(command, done);
    }

    private CommandWriter<R> writerFor(EncodedCommand command) {
        return command.freesSpace() ? freeingWriter : writer;
    }

    /// Runs `query` on the apply thread, once the machine's views include every write that any node
    /// acknowledged before this call.
    public <A> void read(Function<M, A> query, Consumer<Result<A>> done) {
        read(Runnable::run, query, done);
    }

    <A> void read(Executor executor, Function<M, A> query, Consumer<Result<A>> done) {
        group.awaitReadable(
                () -> executor.execute(() -> done.accept(evaluate(query))),
                _ ->
                        done.accept(
                                new Result.Rejected<>(
                                        ProposalOutcome.Reason.UNAVAILABLE,
                                        "Cannot read from raft group %s: no quorum; retry later"
                                                .formatted(group.name()))));
    }

    private <A> Result<A> evaluate(Function<M, A> query) {
        try {
            return new Result.Applied<>(query.apply(machine));
        } catch (RuntimeException e) {
            LOG.error("A read of raft group {} failed", group.name(), e);
            return new Result.Rejected<>(
                    ProposalOutcome.Reason.UNAVAILABLE, "The read failed: " + e);
        }
    }

    /// Runs a short task periodically while the replica is hosted; see [ServiceRuntime#every].
    public void every(Duration period, Runnable task) {
        scope.add(timers.every(period, task));
    }

    /// Calls `start` whenever this replica has become the leader and has applied all earlier terms,
    /// and closes the result when that term ends. Both run on the apply thread, except when the
    /// node stops.
    public void onLeader(Function<LeaderContext<M, R>, AutoCloseable> start) {
        TermListener listener = new TermListener(start);
        scope.add(listener::endTerm);
        group.addListener(listener);
    }

    private final class TermListener implements RaftGroup.LeadershipListener {
        private final Function<LeaderContext<M, R>, AutoCloseable> start;
        private final AtomicReference<@Nullable LeaderContext<M, R>> current =
                new AtomicReference<>();

        TermListener(Function<LeaderContext<M, R>, AutoCloseable> start) {
            this.start = start;
        }

        @Override
        public void onLeadershipGained(int term) {
            endTerm();
            var leader = new LeaderContext<>(Replica.this, term, timers, new Scope());
            current.set(leader);
            if (!scope.isClosed()) {
                leader.scope().add(start.apply(leader));
            }
        }

        @Override
        public void onLeadershipLost(int term) {
            endTerm();
        }

        @Override
        public CompletableFuture<?> prepareTransfer() {
            LeaderContext<M, R> leader = current.get();
            return leader == null
                    ? CompletableFuture.completedFuture(true)
                    : leader.prepareTransfer();
        }

        void endTerm() {
            LeaderContext<M, R> ended = current.getAndSet(null);
            if (ended != null) {
                ended.scope().close();
            }
        }
    }

    /// Closes the resource when the replica is removed or its service stops.
    void own(AutoCloseable resource) {
        scope.add(resource);
    }

    void close() {
        scope.close();
    }
}
