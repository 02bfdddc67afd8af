package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommandCodec;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// Commits the part of a transaction that concerns one raft group (a *step*) when it is too large
/// for one log entry. Its commands are proposed in batches and held by the state machine, and a
/// final command applies them all. Without that command they expire, and no consumer has seen them.
/// Apply thread only.
final class MultiEntryCommit {

    /// Limits the proposals in flight, so that a large transaction uses little memory and does not
    /// starve others.
    private static final int MAX_IN_FLIGHT = 2;

    private final QueueDispatcher dispatcher;
    private final QueueIngress ingress;
    private final Durability durability;
    private final List<QueueCommand> prefix;
    private final long process;
    private final long transaction;
    private final Iterator<TargetedMessage> messages;
    private final Iterator<QueueCommand> commands;
    private final Function<ProposalOutcome, CommitResult> results;
    private final Consumer<CommitResult> done;
    private final Runnable onUnknown;
    private final AtomicBoolean completed = new AtomicBoolean();

    /// The next message and command, which did not fit in the previous proposal.
    private @Nullable TargetedMessage message;

    private @Nullable QueueCommand command;

    /// The part of the body of [#message] that is not proposed yet, if the body is chunked.
    private @Nullable ByteBuffer body;

    private long upload;
    private int chunks;
    private int heldCount;
    private int inFlight;
    private @Nullable CommitResult failure;

    /// @param prefix precedes the final command
    /// @param done receives the result, on the apply thread
    /// @param onUnknown runs instead of `done`, on any thread, if leadership was lost
    MultiEntryCommit(
            QueueDispatcher dispatcher,
            QueueIngress ingress,
            Durability durability,
            List<QueueCommand> prefix,
            List<TargetedMessage> messages,
            List<QueueCommand> commands,
            Function<ProposalOutcome, CommitResult> results,
            Consumer<CommitResult> done,
            Runnable onUnknown) {
        this.dispatcher = dispatcher;
        this.ingress = ingress;
        this.durability = durability;
        this.prefix = prefix;
        this.process = ingress.uploadIds().process();
        this.transaction = ingress.uploadIds().next();
        this.messages = messages.iterator();
        this.commands = commands.iterator();
        this.results = results;
        this.done = done;
        this.onUnknown = onUnknown;
    }

    void start() {
        advanceMessage();
        advanceCommand();
        proposeNext();
    }

    private void proposeNext() {
        while (failure == null && !isAllProposed() && inFlight < MAX_IN_FLIGHT) {
            Proposal proposal =
                    new Proposal(
                            durability,
                            outcome ->
                                    dispatcher.request(
                                            () -> onPartCompleted(outcome), this::onLeadershipLost),
                            Proposal.MAX_BYTES);
            while (addNext(proposal)) {
                // Fill the proposal until it is full or nothing remains.
            }
            inFlight++;
            ingress.propose(proposal);
        }
        if (inFlight == 0) {
            proposeCommit();
        }
    }

    private void onPartCompleted(ProposalOutcome outcome) {
        inFlight--;
        if (!(outcome instanceof ProposalOutcome.Applied)) {
            failure = results.apply(outcome);
        }
        proposeNext();
    }

    private boolean isAllProposed() {
        return message == null && command == null;
    }

    private boolean addNext(Proposal proposal) {
        TargetedMessage nextMessage = message;
        QueueCommand nextCommand = command;
        if (nextMessage != null) {
            return add(proposal, nextMessage);
        }
        return nextCommand != null && add(proposal, nextCommand);
    }

    private boolean add(Proposal proposal, TargetedMessage next) {
        if (body != null || next.commandBytes() > QueueIngress.MAX_UNCHUNKED_BYTES) {
            return addChunked(proposal, next);
        }
        int bytes = QueueCommandCodec.HELD_HEADER_BYTES + next.commandBytes();
        if (!proposal.fits(bytes)) {
            return false;
        }
        next.write(beginHeld(proposal, next.version(), bytes));
        advanceMessage();
        return true;
    }

    private boolean addChunked(Proposal proposal, TargetedMessage next) {
        ByteBuffer remainingBody = body;
        if (remainingBody == null) {
            remainingBody = ByteBuffer.allocate(next.message().bodyBytes());
            next.message().copyBody(remainingBody);
            body = remainingBody.flip();
            upload = ingress.uploadIds().next();
            chunks = 0;
        }
        if (!remainingBody.hasRemaining()) {
            int bytes = QueueCommandCodec.HELD_HEADER_BYTES + next.chunkedBytes();
            if (!proposal.fits(bytes)) {
                return false;
            }
            next.writeChunked(beginHeld(proposal, next.version(), bytes), process, upload, chunks);
            body = null;
            advanceMessage();
            return true;
        }
        int chunkBytes = Math.min(QueueIngress.CHUNK_BYTES, remainingBody.remaining());
        int bytes = QueueCommandCodec.CHUNK_HEADER_BYTES + chunkBytes;
        if (!proposal.fits(bytes)) {
            return false;
        }
        ByteBuffer target = proposal.addInPlace(MachineId.QUEUES, QueueCommandCodec.VERSION, bytes);
        QueueCommandCodec.writeChunkHeader(target, process, upload);
        target.put(remainingBody.slice(remainingBody.position(), chunkBytes));
        remainingBody.position(remainingBody.position() + chunkBytes);
        chunks++;
        return true;
    }

    private boolean add(Proposal proposal, QueueCommand next) {
        ByteBuffer bytes = QueueCommandCodec.encode(next);
        int size = QueueCommandCodec.HELD_HEADER_BYTES + bytes.remaining();
        if (!proposal.fits(size)) {
            return false;
        }
        beginHeld(proposal, QueueCommandCodec.version(next), size).put(bytes);
        advanceCommand();
        return true;
    }

    private ByteBuffer beginHeld(Proposal proposal, int version, int bytes) {
        ByteBuffer target = proposal.addInPlace(MachineId.QUEUES, version, bytes);
        QueueCommandCodec.writeHeldHeader(target, process, transaction);
        heldCount++;
        return target;
    }

    private void advanceMessage() {
        message = messages.hasNext() ? messages.next() : null;
    }

    private void advanceCommand() {
        command = commands.hasNext() ? commands.next() : null;
    }

    /// Proposes the final command. It commits if all parts are in the log. After a failure it
    /// aborts, which frees the parts' disk space.
    private void proposeCommit() {
        int count = failure == null ? heldCount : -1;
        QueueCommand last = new QueueCommand.CommitHeld(process, transaction, count);
        ingress.proposeControl(
                failure != null
                        ? List.of(last)
                        : Stream.concat(prefix.stream(), Stream.of(last)).toList(),
                durability,
                outcome ->
                        dispatcher.request(
                                () -> complete(toResult(outcome)), this::onLeadershipLost));
    }

    private void complete(CommitResult result) {
        if (completed.compareAndSet(false, true)) {
            done.accept(result);
        }
    }

    /// Reports an unknown outcome after leadership was lost, so that the caller does not wait
    /// forever. Any thread.
    private void onLeadershipLost() {
        if (completed.compareAndSet(false, true)) {
            onUnknown.run();
        }
    }

    private CommitResult toResult(ProposalOutcome outcome) {
        return failure == null ? results.apply(outcome) : failure;
    }
}
