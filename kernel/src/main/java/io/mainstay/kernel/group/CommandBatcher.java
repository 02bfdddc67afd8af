package io.mainstay.kernel.group;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The way of a domain's commands into one raft group, and of the machine's replies back: one proposal under way, and what arrives until the next [GroupCommit] behind it
/// is the next. So a single change goes at once, and a storm goes in batches. Order is kept. Thread-safe.
///
/// A command may have up to [#maxCommandBytes] bytes. One that does not fit an entry goes into the
/// log as a [large command][LargeCommands], and the state machine decodes it like any other.
///
/// @param <R> what the machine replies
public final class CommandBatcher<R> {
    private static final Logger LOG = LoggerFactory.getLogger(CommandBatcher.class);

    /// Max bytes of a command that fits one entry.
    public static final int MAX_SMALL_COMMAND_BYTES =
            Proposal.MAX_BYTES - Proposal.COMMAND_HEADER_BYTES;

    private static final ByteBuffer NO_HEAD = ByteBuffer.allocate(0);

    /// Of a proposal whose memory is used again.
    private static final int MIN_REUSED_BUFFER_BYTES = 4 << 10;

    /// For the proposal that is under way and the one that is open.
    private static final int MAX_SPARE_BUFFERS = 2;

    /// Commands that go to the log together, and who waits for each.
    private static final class Batch<R> {
        private final Mode mode;
        private final List<Consumer<R>> done = new ArrayList<>();
        private final List<Chain> chains = new ArrayList<>();
        private final Proposal proposal;
        private int bytes;

        /// How much of it the group commit knows of.
        private int reportedCommands;

        private int reportedBytes;

        Batch(Mode mode, Function<Batch<R>, Proposal> proposal) {
            this.mode = mode;
            this.proposal = proposal.apply(this);
        }
    }

    /// Commands of which none may happen unless all before it have: those of a client that sends the next without waiting for an answer. When one is not applied, all behind it
    /// are refused, and so is whatever shares a proposal with them.
    public static final class Chain {
        private volatile boolean broken;
    }

    private static final ProposalOutcome.Rejected CHAIN_BROKEN =
            new ProposalOutcome.Rejected(
                    ProposalOutcome.Reason.UNAVAILABLE,
                    "Write rejected because an earlier pipelined write failed; retry.");

    /// Into the log. One proposal holds commands of one way, because the group takes or refuses it as a whole.
    private enum Mode {
        /// Through whoever leads.
        SUBMIT,
        /// As above, also when the disk is full.
        SUBMIT_FREEING,
        /// As above, but only if this node leads.
        PROPOSE_FREEING,
        /// Only if this node leads, and not when the disk is full.
        PROPOSE
    }

    /// What a domain answers where there is no reply of its machine.
    public interface FailureReplyFactory<R> {

        /// The command is not in the log and never will be; trying again is safe.
        R rejected(ProposalOutcome.Rejected rejected);

        /// It may or may not have happened.
        R unknown(String message);
    }

    private final RaftGroup group;
    private final MachineId machine;
    private final FailureReplyFactory<R> failures;

    /// Proposals that wait, of which the last is open for more. Guarded by itself.
    private final ArrayDeque<Batch<R>> waiting = new ArrayDeque<>();

    /// Bytes of the last one that left: the next ones are likely to be as large. Guarded by `waiting`.
    private int expectedBytes;

    /// Memory of large proposals that were applied, for the next ones. Guarded by `waiting`.
    private final ArrayDeque<ByteBuffer> spareBuffers = new ArrayDeque<>(MAX_SPARE_BUFFERS);

    private final PendingBytesLimiter pending;
    private final LargeCommands large;
    private final AtomicInteger drainRequests = new AtomicInteger();

    /// Guarded by `waiting`.
    private boolean inFlight;

    /// @param maxPendingBytes of commands that wait or are under way; more are refused
    public CommandBatcher(
            RaftGroup group, MachineId machine, long maxPendingBytes, FailureReplyFactory<R> failures) {
        this.group = group;
        this.machine = machine;
        this.failures = failures;
        this.large = group.largeCommands();
        this.pending = new PendingBytesLimiter(maxPendingBytes);
    }

    /// For what clients ask for: it happens whoever leads the group, see [RaftGroup#submit]. Never blocks. `done` is called once, on the group's apply or driver thread or on this one; the machine's views show the change then.
    ///
    /// @param level of the command's form
    /// @param freeing takes away rather than adds, so it is taken when the disk is full
    public void submit(int level, ByteBuffer command, boolean freeing, Consumer<R> done) {
        add(level, command, freeing ? Mode.SUBMIT_FREEING : Mode.SUBMIT, done);
    }

    /// As [#submit(int,ByteBuffer,boolean,Consumer)], behind the others of its chain.
    public void submit(
            Chain chain, int level, ByteBuffer command, boolean freeing, Consumer<R> done) {
        if (chain.broken) {
            done.accept(failures.rejected(CHAIN_BROKEN));
        } else {
            Mode mode = freeing ? Mode.SUBMIT_FREEING : Mode.SUBMIT;
            add(level, command.remaining(), to -> to.put(command.duplicate()), mode, chain, done);
        }
    }

    /// For who can hold its clients back in place of having them refused: whether a command is
    /// welcome now.
    ///
    /// @param onCapacity runs once when it is again, if this says no; on the group's apply or
    ///     driver thread, or on one that asks
    public boolean hasCapacity(Runnable onCapacity) {
        return pending.hasCapacity(onCapacity);
    }

    /// For what the node decides by itself because it leads the group, and what only takes away: refused if another one leads by now, which may know better.
    public void proposeFreeing(int level, ByteBuffer command, Consumer<R> done) {
        add(level, command, Mode.PROPOSE_FREEING, done);
    }

    /// For what the node decides by itself because it leads the group, and what takes room: refused if another one leads by now, or the disk is full.
    public void propose(int level, ByteBuffer command, Consumer<R> done) {
        add(level, command, Mode.PROPOSE, done);
    }

    /// As [#submit(int,ByteBuffer,boolean,Consumer)], for a command that is large: it is written
    /// where the log takes it from, which spares a copy.
    ///
    /// @param bytes of the command
    /// @param writer writes so many bytes into the buffer that it gets, at once and without an
    ///     error: others wait
    public void submit(int level, int bytes, Consumer<ByteBuffer> writer, Consumer<R> done) {
        add(level, bytes, writer, Mode.SUBMIT, null, done);
    }

    /// Max bytes of a command at the cluster's present format level. Callers check sizes that
    /// clients control against it.
    public int maxCommandBytes() {
        return group.acceptsLargeCommands() ? LargeCommands.MAX_BYTES : MAX_SMALL_COMMAND_BYTES;
    }

    /// Submits a large command whose body stays in the journal: no member loads it to apply the
    /// command, see [StateMachine#decodeWithPayload].
    ///
    /// @param head at most [LargeCommands#MAX_HEAD_BYTES]; copied
    /// @param payload called at once if there is memory for `payloadBytes`, else never; nobody may
    ///     change
    ///     the buffer that it returns afterwards
    public void submitWithPayload(
            int level,
            ByteBuffer head,
            int payloadBytes,
            Supplier<ByteBuffer> payload,
            Consumer<R> done) {
        addLarge(level, head, true, payloadBytes, payload, Mode.SUBMIT, null, done);
    }

    /// As [#submitWithPayload], under the conditions of [#propose]. For background work that writes
    /// one body at a time: it is never rejected for lack of memory, so clients cannot starve it.
    public void proposeWithPayload(int level, ByteBuffer head, ByteBuffer payload, Consumer<R> done) {
        addLarge(level, head, true, payload.remaining(), () -> payload, Mode.PROPOSE, null, done);
    }

    private void addLarge(
            int level,
            ByteBuffer head,
            boolean isStored,
            int bytes,
            Supplier<ByteBuffer> payload,
            Mode mode,
            @Nullable Chain chain,
            Consumer<R> done) {
        Check.that(bytes <= LargeCommands.MAX_BYTES, "a command of %d bytes exceeds the limit for large commands", bytes);
        if (isStored && mode == Mode.PROPOSE) {
            large.reserveAnyway(bytes);
        } else if (!large.reserve(bytes)) {
            reject(large.overloaded(bytes), chain, done);
            return;
        }
        Batch<R> batch;
        try {
            LargePayload largePayload = new LargePayload(payload.get().slice(), isStored);
            Check.that(largePayload.length() == bytes, "the payload has %d bytes, but %d were declared", largePayload.length(), bytes);
            batch =
                    new Batch<>(
                            mode,
                            owner ->
                                    Proposal.large(
                                            outcome -> onComplete(owner, outcome),
                                            machine,
                                            level,
                                            head,
                                            largePayload));
        } catch (OutOfMemoryError e) {
            large.release(bytes);
            reject(large.overloaded(bytes), chain, done);
            return;
        } catch (RuntimeException e) {
            large.release(bytes);
            throw e;
        }
        batch.done.add(done);
        if (chain != null) {
            batch.chains.add(chain);
        }
        synchronized (waiting) {
            waiting.add(batch);
        }
        drain();
    }

    private void reject(ProposalOutcome.Rejected rejection, @Nullable Chain chain, Consumer<R> done) {
        if (chain != null) {
            chain.broken = true;
        }
        done.accept(failures.rejected(rejection));
    }

    private void add(int level, ByteBuffer command, Mode mode, Consumer<R> done) {
        add(level, command.remaining(), to -> to.put(command.duplicate()), mode, null, done);
    }

    private void add(
            int level,
            int bytes,
            Consumer<ByteBuffer> writer,
            Mode mode,
            @Nullable Chain chain,
            Consumer<R> done) {
        if (bytes > MAX_SMALL_COMMAND_BYTES) {
            Supplier<ByteBuffer> copy =
                    () -> {
                        ByteBuffer command = ByteBuffer.allocate(bytes);
                        writer.accept(command.duplicate());
                        return command;
                    };
            addLarge(level, NO_HEAD, false, bytes, copy, mode, chain, done);
            return;
        }
        if (!pending.tryAcquire(bytes)) {
            reject(
                    new ProposalOutcome.Rejected(
                            ProposalOutcome.Reason.OVERLOADED,
                            "Write rejected: more than %d bytes of writes are pending; retry."
                                    .formatted(pending.max())),
                    chain,
                    done);
            return;
        }
        synchronized (waiting) {
            Batch<R> last = waiting.peekLast();
            boolean fits = last != null && last.mode == mode && last.proposal.fits(bytes);
            Batch<R> open = fits ? last : new Batch<>(mode, batch -> newProposal(batch, bytes));
            writer.accept(open.proposal.addInPlace(machine, level, bytes));
            open.done.add(done);
            open.bytes += bytes;
            if (chain != null) {
                open.chains.add(chain);
            }
            if (!fits) {
                waiting.add(open);
            }
        }
        drain();
    }

    private Proposal newProposal(Batch<R> batch, int firstBytes) {
        Proposal.Completion completion = outcome -> onComplete(batch, outcome);
        ByteBuffer buffer = spareBuffers.poll();
        return buffer == null
                ? new Proposal(
                        Durability.QUORUM_FSYNC,
                        completion,
                        Math.max(expectedBytes, Proposal.COMMAND_HEADER_BYTES + firstBytes))
                : new Proposal(Durability.QUORUM_FSYNC, completion, buffer);
    }

    private void drain() {
        if (drainRequests.getAndIncrement() != 0) {
            return;
        }
        int merged = 1;
        do {
            offerNext();
            merged = drainRequests.addAndGet(-merged);
        } while (merged != 0);
    }

    /// Tells the group commit what is ready. One thread at a time.
    private void offerNext() {
        boolean joins;
        int commands;
        int bytes;
        synchronized (waiting) {
            Batch<R> next = waiting.peek();
            if (inFlight || next == null) {
                return;
            }
            joins = next.reportedCommands == 0;
            commands = next.done.size() - next.reportedCommands;
            next.reportedCommands += commands;
            // One that takes nothing more has nothing to wait for.
            bytes = waiting.size() > 1 ? Proposal.MAX_BYTES : next.bytes - next.reportedBytes;
            next.reportedBytes = next.bytes;
        }
        if (joins) {
            group.groupCommit().join(commands, bytes, this::proposeNext);
        } else {
            group.groupCommit().onMoreCommands(commands, bytes);
        }
    }

    private void proposeNext() {
        Batch<R> next;
        synchronized (waiting) {
            next = waiting.remove();
            expectedBytes = next.proposal.bytes();
            inFlight = true;
        }
        for (Chain chain : next.chains) {
            if (chain.broken) {
                onComplete(next, CHAIN_BROKEN);
                return;
            }
        }
        switch (next.mode) {
            case SUBMIT -> group.submit(next.proposal, false);
            case SUBMIT_FREEING -> group.submit(next.proposal, true);
            case PROPOSE_FREEING -> group.proposeFreeing(next.proposal);
            case PROPOSE -> group.propose(next.proposal);
        }
    }

    private void onComplete(Batch<R> batch, ProposalOutcome outcome) {
        if (!(outcome instanceof ProposalOutcome.Applied)) {
            batch.chains.forEach(chain -> chain.broken = true);
        }
        pending.release(batch.bytes);
        LargePayload payload = batch.proposal.payload();
        if (payload != null) {
            large.release(payload.length());
        }
        for (int i = 0; i < batch.done.size(); i++) {
            deliver(batch.done.get(i), replyOf(outcome, i));
        }
        group.groupCommit().onRepliesSent();
        synchronized (waiting) {
            inFlight = false;
            // After any other outcome the log may still want its bytes.
            if (outcome instanceof ProposalOutcome.Applied
                    && batch.bytes >= MIN_REUSED_BUFFER_BYTES
                    && spareBuffers.size() < MAX_SPARE_BUFFERS) {
                spareBuffers.add(batch.proposal.buffer());
            }
        }
        drain();
    }

    private static <R> void deliver(Consumer<R> done, R outcome) {
        try {
            done.accept(outcome);
        } catch (RuntimeException e) {
            // One caller's fault must not keep the answers from the others.
            LOG.warn("Callback for reply {} failed", outcome, e);
        }
    }

    @SuppressWarnings("unchecked") // what the machine replies
    private R replyOf(ProposalOutcome outcome, int index) {
        return switch (outcome) {
            case ProposalOutcome.Applied applied -> (R) applied.replies().get(index);
            case ProposalOutcome.Accepted _ ->
                    failures.unknown("The write is stored but not yet applied.");
            case ProposalOutcome.Rejected rejected -> failures.rejected(rejected);
            case ProposalOutcome.Unknown unknown -> failures.unknown(unknown.message());
        };
    }
}
