package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The way of commands into one data group. Messages of all connections share proposals: what arrives while some are under way goes with the
/// next, so a single message goes at once and a storm goes in batches of up to 1 MiB. Order is kept. Thread-safe.
public final class QueueIngress {

    /// Proposals with messages under way at a time: one in the journal's buffer, one at the disk, one being answered.
    private static final int MAX_IN_FLIGHT = 3;

    /// A command of more bytes goes in pieces: so are proposals well filled and none is too large.
    public static final int MAX_UNCHUNKED_BYTES = 900 << 10;

    public static final int CHUNK_BYTES = 512 << 10;

    private static final PublishListener NO_OP_LISTENER = (sequence, outcome) -> {};

    /// Replaced under the lock.
    private volatile QueueCommandLog log;

    /// Where messages go when those that are under way are answered.
    private @Nullable QueueCommandLog nextLog;

    private final ProposalBufferPool buffers;
    private final UploadIdGenerator uploadIds;
    private final Object lock = new Object();
    private final ArrayDeque<PublishProposalBatch> fullBatches = new ArrayDeque<>();
    private @Nullable PublishProposalBatch openBatch;
    private int inFlight;
    private int lastBytes;
    private boolean proposing;

    /// How many batches there were.
    private long batchCount;

    private final List<Waiter> waiters = new ArrayList<>();

    /// Somebody who waits until the first `upTo` batches are answered.
    private static final class Waiter {
        final long upTo;
        final Runnable callback;
        int remaining;

        Waiter(long upTo, int remaining, Runnable callback) {
            this.upTo = upTo;
            this.remaining = remaining;
            this.callback = callback;
        }
    }

    public QueueIngress(QueueCommandLog log, ProposalBufferPool buffers, UploadIdGenerator uploadIds) {
        this.log = log;
        this.buffers = buffers;
        this.uploadIds = uploadIds;
    }

    public QueueCommandLog log() {
        return log;
    }

    /// Lets messages go another way from now on, behind those that are under way.
    public void switchLog(QueueCommandLog other) {
        synchronized (lock) {
            nextLog = other;
            proposeBatches();
        }
    }

    /// Names for what goes in parts.
    public UploadIdGenerator uploadIds() {
        return uploadIds;
    }

    /// Bytes that a message takes in a proposal: more than [Proposal#MAX_BYTES] cannot be published in one piece.
    public static int commandBytes(OutgoingMessage message, int targets) {
        return QueueCommandCodec.onceHeaderBytes(publisher(message))
                + QueueCommandCodec.publishHeaderBytes(targets)
                + StoredMessage.bytes(
                        utf8(message.exchange()),
                        utf8(message.routingKey()),
                        message.properties().remaining(),
                        message.bodyBytes());
    }

    /// Takes a message; it goes with [#flush].
    ///
    /// @param targets queue and lane in turn, all of this group
    /// @param durability when it is delivered and answered
    /// @return its bytes, which the sink is told with the answer
    public int publish(
            OutgoingMessage message,
            long[] targets,
            Durability durability,
            PublishSink sink,
            PublishListener listener,
            long sequence) {
        int count = targets.length / 2;
        byte[] exchange = utf8(message.exchange());
        byte[] routingKey = utf8(message.routingKey());
        ByteBuffer properties = message.properties();
        byte[] publisher = publisher(message);
        int bytes =
                QueueCommandCodec.onceHeaderBytes(publisher)
                        + QueueCommandCodec.publishHeaderBytes(count)
                        + StoredMessage.bytes(
                                exchange, routingKey, properties.remaining(), message.bodyBytes());
        if (bytes > MAX_UNCHUNKED_BYTES) {
            publishChunked(message, targets, durability, sink, listener, sequence);
            return bytes;
        }
        synchronized (lock) {
            PublishProposalBatch batch = batchWithSpace(bytes);
            ByteBuffer target = batch.begin(bytes);
            writeOnceHeader(target, publisher, message);
            QueueCommandCodec.writePublishHeader(
                    target, message.ttlMs(), message.bodyBytes(), targets, count);
            StoredMessage.writePrefix(target, exchange, routingKey, properties);
            message.copyBody(target);
            batch.add(sink, listener, sequence, bytes, durability);
            updateNewestQueue(batch, targets);
        }
        return bytes;
    }

    private static void updateNewestQueue(PublishProposalBatch batch, long[] targets) {
        for (int i = 0; i < targets.length; i += 2) {
            batch.newestQueue = Math.max(batch.newestQueue, targets[i]);
        }
    }

    /// The body goes in pieces, the last command makes it a message.
    private void publishChunked(
            OutgoingMessage message,
            long[] targets,
            Durability durability,
            PublishSink sink,
            PublishListener listener,
            long sequence) {
        int count = targets.length / 2;
        long process = uploadIds.process();
        long upload = uploadIds.next();
        ByteBuffer body = ByteBuffer.allocate(message.bodyBytes());
        message.copyBody(body);
        body.flip();
        byte[] exchange = utf8(message.exchange());
        byte[] routingKey = utf8(message.routingKey());
        ByteBuffer properties = message.properties();
        synchronized (lock) {
            int chunks = 0;
            while (body.hasRemaining()) {
                int chunkBytes = Math.min(CHUNK_BYTES, body.remaining());
                PublishProposalBatch batch = batchWithSpace(QueueCommandCodec.CHUNK_HEADER_BYTES + chunkBytes);
                ByteBuffer target = batch.begin(QueueCommandCodec.CHUNK_HEADER_BYTES + chunkBytes);
                QueueCommandCodec.writeChunkHeader(target, process, upload);
                target.put(body.slice(body.position(), chunkBytes));
                body.position(body.position() + chunkBytes);
                // Only the last command is answered: it fails if a piece is missing.
                batch.add(sink, NO_OP_LISTENER, 0, 0, durability);
                chunks++;
            }
            byte[] publisher = publisher(message);
            int bytes =
                    QueueCommandCodec.onceHeaderBytes(publisher)
                            + QueueCommandCodec.chunkedHeaderBytes(count)
                            + StoredMessage.bytes(exchange, routingKey, properties.remaining(), 0);
            PublishProposalBatch batch = batchWithSpace(bytes);
            ByteBuffer target = batch.begin(bytes);
            writeOnceHeader(target, publisher, message);
            QueueCommandCodec.writeChunkedHeader(
                    target,
                    process,
                    upload,
                    chunks,
                    message.ttlMs(),
                    message.bodyBytes(),
                    targets,
                    count);
            StoredMessage.writePrefix(target, exchange, routingKey, properties);
            batch.add(sink, listener, sequence, commandBytes(message, count), durability);
            updateNewestQueue(batch, targets);
        }
    }

    /// The batch that takes a command of so many bytes. Under the lock.
    private PublishProposalBatch batchWithSpace(int bytes) {
        PublishProposalBatch batch = openBatch;
        if (batch == null || !batch.proposal.fits(bytes + QueueCommandCodec.NUMBERED_BYTES)) {
            if (batch != null) {
                fullBatches.add(batch);
            }
            long number = ++batchCount;
            batch =
                    new PublishProposalBatch(
                            Math.max(lastBytes, bytes + 64), buffers, () -> onBatchCompleted(number));
            openBatch = batch;
        }
        return batch;
    }

    /// Sends off what was published as far as there is room; the rest follows by itself.
    public void flush() {
        synchronized (lock) {
            proposeBatches();
        }
    }

    private void proposeBatches() {
        if (proposing) {
            // A refusal is answered inside of propose.
            return;
        }
        QueueCommandLog other = nextLog;
        if (other != null) {
            if (inFlight > 0) {
                return;
            }
            log = other;
            nextLog = null;
        }
        proposing = true;
        while (inFlight < MAX_IN_FLIGHT) {
            PublishProposalBatch batch = fullBatches.poll();
            if (batch == null) {
                batch = openBatch;
                openBatch = null;
            }
            if (batch == null) {
                break;
            }
            inFlight++;
            lastBytes = batch.proposal.bytes();
            log.propose(batch.proposal, batch.newestQueue);
        }
        proposing = false;
    }

    private void onBatchCompleted(long number) {
        List<Runnable> due = List.of();
        synchronized (lock) {
            inFlight--;
            if (!waiters.isEmpty()) {
                due = releaseWaiters(number);
            }
            proposeBatches();
        }
        due.forEach(Runnable::run);
    }

    /// Who waits for nothing more, now that this batch is answered. Under the lock.
    private List<Runnable> releaseWaiters(long number) {
        List<Runnable> due = new ArrayList<>();
        for (Waiter waiter : waiters) {
            if (waiter.upTo >= number && --waiter.remaining == 0) {
                due.add(waiter.callback);
            }
        }
        waiters.removeIf(waiter -> waiter.remaining == 0);
        return due;
    }

    /// Waits for messages that were taken before this call and are not in their queues yet, whether
    /// or not somebody waits for their confirms.
    ///
    /// @param callback runs, on any thread, when each of them is applied or refused
    /// @return false if there are none: then `callback` does not run
    public boolean awaitPendingPublishes(Runnable callback) {
        synchronized (lock) {
            int remaining = inFlight + fullBatches.size() + (openBatch == null ? 0 : 1);
            if (remaining > 0) {
                waiters.add(new Waiter(batchCount, remaining, callback));
            }
            return remaining > 0;
        }
    }

    /// Sends commands that are no messages, at once and in one entry; they may use the disk's reserve.
    ///
    /// @param done told on the apply thread (or here) whether they are applied
    public void proposeControl(
            List<? extends QueueCommand> commands, Durability durability, Consumer<ProposalOutcome> done) {
        Proposal proposal = new Proposal(durability, done::accept);
        for (QueueCommand command : commands) {
            add(proposal, command);
        }
        log.proposeFreeing(proposal);
    }

    private static void add(Proposal proposal, QueueCommand command) {
        proposal.add(
                MachineId.QUEUES,
                QueueCommandCodec.version(command),
                QueueCommandCodec.encode(command));
    }

    /// Sends messages and other commands in one entry: all of it is applied, or none. They must fit one [Proposal].
    ///
    /// @param numbered in front of it, or `null`
    /// @param done told what became of it, with the replies in this order
    public void proposeAtomically(
            QueueCommand.@Nullable Numbered numbered,
            List<TargetedMessage> messages,
            List<? extends QueueCommand> commands,
            Durability durability,
            Consumer<ProposalOutcome> done) {
        Proposal proposal = new Proposal(durability, done::accept);
        if (numbered != null) {
            add(proposal, numbered);
        }
        messages.forEach(message -> message.write(proposal));
        for (QueueCommand command : commands) {
            add(proposal, command);
        }
        log.propose(proposal);
    }

    /// Sends what somebody has put together. Its order with proposals of other methods here is open.
    public void propose(Proposal proposal) {
        log.propose(proposal);
    }

    /// @param targets queue and lane in turn, all of one group
    public record TargetedMessage(OutgoingMessage message, long[] targets) {

        public int commandBytes() {
            return QueueIngress.commandBytes(message, targets.length / 2);
        }

        private void write(Proposal proposal) {
            write(proposal.addInPlace(MachineId.QUEUES, QueueCommandCodec.VERSION, commandBytes()));
        }

        /// Writes the publish command, of [#commandBytes].
        public void write(ByteBuffer target) {
            writeOnceHeader(target, publisher(message), message);
            QueueCommandCodec.writePublishHeader(
                    target, message.ttlMs(), message.bodyBytes(), targets, targets.length / 2);
            writeMessageHeader(target);
            message.copyBody(target);
        }

        /// Bytes of the publish command of a message whose body goes in pieces.
        public int chunkedBytes() {
            return QueueCommandCodec.onceHeaderBytes(publisher(message))
                    + QueueCommandCodec.chunkedHeaderBytes(targets.length / 2)
                    + StoredMessage.bytes(
                            utf8(message.exchange()),
                            utf8(message.routingKey()),
                            message.properties().remaining(),
                            0);
        }

        /// Writes that command, of [#chunkedBytes].
        public void writeChunked(ByteBuffer target, long process, long upload, int chunks) {
            writeOnceHeader(target, publisher(message), message);
            QueueCommandCodec.writeChunkedHeader(
                    target,
                    process,
                    upload,
                    chunks,
                    message.ttlMs(),
                    message.bodyBytes(),
                    targets,
                    targets.length / 2);
            writeMessageHeader(target);
        }

        private void writeMessageHeader(ByteBuffer target) {
            StoredMessage.writePrefix(
                    target,
                    utf8(message.exchange()),
                    utf8(message.routingKey()),
                    message.properties());
        }
    }

    private static byte @Nullable [] publisher(OutgoingMessage message) {
        PublishId id = message.publishId();
        return id == null ? null : utf8(id.publisher());
    }

    private static void writeOnceHeader(
            ByteBuffer target, byte @Nullable [] publisher, OutgoingMessage message) {
        PublishId id = message.publishId();
        if (id != null && publisher != null) {
            QueueCommandCodec.writeOnceHeader(target, publisher, id.sequence());
        }
    }

    private static byte[] utf8(String string) {
        return string.getBytes(StandardCharsets.UTF_8);
    }
}
