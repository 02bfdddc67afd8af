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
public final class Ingress {

    /// Proposals with messages under way at a time: one in the journal's buffer, one at the disk, one being answered.
    private static final int MAX_UNDER_WAY = 3;

    /// A command of more bytes goes in pieces: so are proposals well filled and none is too large.
    public static final int MAX_ONE_PIECE = 900 << 10;

    public static final int PIECE_BYTES = 512 << 10;

    private static final PublishListener NOBODY = (sequence, outcome) -> {};

    /// Replaced under the lock.
    private volatile CommandLog log;

    /// Where messages go when those that are under way are answered.
    private @Nullable CommandLog next;

    private final ProposalBuffers buffers;
    private final Uploads uploads;
    private final Object lock = new Object();
    private final ArrayDeque<PublishBatch> full = new ArrayDeque<>();
    private @Nullable PublishBatch open;
    private int underWay;
    private int lastBytes;
    private boolean proposing;

    /// How many batches there were.
    private long batches;

    private final List<Awaiting> awaiting = new ArrayList<>();

    /// Somebody who waits until the first `upTo` batches are answered.
    private static final class Awaiting {
        final long upTo;
        final Runnable then;
        int left;

        Awaiting(long upTo, int left, Runnable then) {
            this.upTo = upTo;
            this.left = left;
            this.then = then;
        }
    }

    public Ingress(CommandLog log, ProposalBuffers buffers, Uploads uploads) {
        this.log = log;
        this.buffers = buffers;
        this.uploads = uploads;
    }

    public CommandLog log() {
        return log;
    }

    /// Lets messages go another way from now on, behind those that are under way.
    public void moveTo(CommandLog other) {
        synchronized (lock) {
            next = other;
            proposeSome();
        }
    }

    /// Names for what goes in parts.
    public Uploads uploads() {
        return uploads;
    }

    /// Bytes that a message takes in a proposal: more than [Proposal#MAX_BYTES] cannot be published in one piece.
    public static int commandBytes(OutgoingMessage message, int targets) {
        return QueueCommandCodec.onceHeadBytes(publisher(message))
                + QueueCommandCodec.publishHeadBytes(targets)
                + StoredMessage.bytes(
                        utf8(message.exchange()),
                        utf8(message.routingKey()),
                        message.properties().remaining(),
                        message.bodyBytes());
    }

    /// Takes a message; it goes with [#flush].
    ///
    /// @param targets queue and lane in turn, all of this group
    /// @param level when it is delivered and answered
    /// @return its bytes, which the sink is told with the answer
    public int publish(
            OutgoingMessage message,
            long[] targets,
            Durability level,
            PublishSink sink,
            PublishListener listener,
            long sequence) {
        int count = targets.length / 2;
        byte[] exchange = utf8(message.exchange());
        byte[] routingKey = utf8(message.routingKey());
        ByteBuffer properties = message.properties();
        byte[] publisher = publisher(message);
        int bytes =
                QueueCommandCodec.onceHeadBytes(publisher)
                        + QueueCommandCodec.publishHeadBytes(count)
                        + StoredMessage.bytes(
                                exchange, routingKey, properties.remaining(), message.bodyBytes());
        if (bytes > MAX_ONE_PIECE) {
            publishInPieces(message, targets, level, sink, listener, sequence);
            return bytes;
        }
        synchronized (lock) {
            PublishBatch batch = room(bytes);
            ByteBuffer target = batch.begin(bytes);
            once(target, publisher, message);
            QueueCommandCodec.publishHead(
                    target, message.ttlMs(), message.bodyBytes(), targets, count);
            StoredMessage.writeHead(target, exchange, routingKey, properties);
            message.copyBody(target);
            batch.add(sink, listener, sequence, bytes, level);
            noteNewest(batch, targets);
        }
        return bytes;
    }

    private static void noteNewest(PublishBatch batch, long[] targets) {
        for (int i = 0; i < targets.length; i += 2) {
            batch.newestQueue = Math.max(batch.newestQueue, targets[i]);
        }
    }

    /// The body goes in pieces, the last command makes it a message.
    private void publishInPieces(
            OutgoingMessage message,
            long[] targets,
            Durability level,
            PublishSink sink,
            PublishListener listener,
            long sequence) {
        int count = targets.length / 2;
        long part = uploads.process();
        long upload = uploads.next();
        ByteBuffer body = ByteBuffer.allocate(message.bodyBytes());
        message.copyBody(body);
        body.flip();
        byte[] exchange = utf8(message.exchange());
        byte[] routingKey = utf8(message.routingKey());
        ByteBuffer properties = message.properties();
        synchronized (lock) {
            int chunks = 0;
            while (body.hasRemaining()) {
                int piece = Math.min(PIECE_BYTES, body.remaining());
                PublishBatch batch = room(QueueCommandCodec.CHUNK_HEAD_BYTES + piece);
                ByteBuffer target = batch.begin(QueueCommandCodec.CHUNK_HEAD_BYTES + piece);
                QueueCommandCodec.chunkHead(target, part, upload);
                target.put(body.slice(body.position(), piece));
                body.position(body.position() + piece);
                // Only the last command is answered: it fails if a piece is missing.
                batch.add(sink, NOBODY, 0, 0, level);
                chunks++;
            }
            byte[] publisher = publisher(message);
            int bytes =
                    QueueCommandCodec.onceHeadBytes(publisher)
                            + QueueCommandCodec.chunkedHeadBytes(count)
                            + StoredMessage.bytes(exchange, routingKey, properties.remaining(), 0);
            PublishBatch batch = room(bytes);
            ByteBuffer target = batch.begin(bytes);
            once(target, publisher, message);
            QueueCommandCodec.chunkedHead(
                    target,
                    part,
                    upload,
                    chunks,
                    message.ttlMs(),
                    message.bodyBytes(),
                    targets,
                    count);
            StoredMessage.writeHead(target, exchange, routingKey, properties);
            batch.add(sink, listener, sequence, commandBytes(message, count), level);
            noteNewest(batch, targets);
        }
    }

    /// The batch that takes a command of so many bytes. Under the lock.
    private PublishBatch room(int bytes) {
        PublishBatch batch = open;
        if (batch == null || !batch.proposal.fits(bytes + QueueCommandCodec.NUMBERED_BYTES)) {
            if (batch != null) {
                full.add(batch);
            }
            long number = ++batches;
            batch =
                    new PublishBatch(
                            Math.max(lastBytes, bytes + 64), buffers, () -> completed(number));
            open = batch;
        }
        return batch;
    }

    /// Sends off what was published as far as there is room; the rest follows by itself.
    public void flush() {
        synchronized (lock) {
            proposeSome();
        }
    }

    private void proposeSome() {
        if (proposing) {
            // A refusal is answered inside of propose.
            return;
        }
        CommandLog other = next;
        if (other != null) {
            if (underWay > 0) {
                return;
            }
            log = other;
            next = null;
        }
        proposing = true;
        while (underWay < MAX_UNDER_WAY) {
            PublishBatch batch = full.poll();
            if (batch == null) {
                batch = open;
                open = null;
            }
            if (batch == null) {
                break;
            }
            underWay++;
            lastBytes = batch.proposal.bytes();
            log.propose(batch.proposal, batch.newestQueue);
        }
        proposing = false;
    }

    private void completed(long number) {
        List<Runnable> due = List.of();
        synchronized (lock) {
            underWay--;
            if (!awaiting.isEmpty()) {
                due = answered(number);
            }
            proposeSome();
        }
        due.forEach(Runnable::run);
    }

    /// Who waits for nothing more, now that this batch is answered. Under the lock.
    private List<Runnable> answered(long number) {
        List<Runnable> due = new ArrayList<>();
        for (Awaiting one : awaiting) {
            if (one.upTo >= number && --one.left == 0) {
                due.add(one.then);
            }
        }
        awaiting.removeIf(one -> one.left == 0);
        return due;
    }

    /// Waits for messages that were taken before this call and are not in their queues yet, whether or not somebody waits for their confirms.
    ///
    /// @param then runs, on any thread, when each of them is applied or refused
    /// @return false if there are none: then `then` does not run
    public boolean awaitTaken(Runnable then) {
        synchronized (lock) {
            int left = underWay + full.size() + (open == null ? 0 : 1);
            if (left > 0) {
                awaiting.add(new Awaiting(batches, left, then));
            }
            return left > 0;
        }
    }

    /// Sends commands that are no messages, at once and in one entry; they may use the disk's reserve.
    ///
    /// @param done told on the apply thread (or here) whether they are applied
    public void control(
            List<? extends QueueCommand> commands, Durability level, Consumer<ProposalOutcome> done) {
        Proposal proposal = new Proposal(level, done::accept);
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
    public void atomic(
            QueueCommand.@Nullable Numbered numbered,
            List<TargetedMessage> messages,
            List<? extends QueueCommand> commands,
            Durability level,
            Consumer<ProposalOutcome> done) {
        Proposal proposal = new Proposal(level, done::accept);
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
            return Ingress.commandBytes(message, targets.length / 2);
        }

        private void write(Proposal proposal) {
            write(proposal.addInPlace(MachineId.QUEUES, QueueCommandCodec.VERSION, commandBytes()));
        }

        /// Writes the publish command, of [#commandBytes].
        public void write(ByteBuffer target) {
            once(target, publisher(message), message);
            QueueCommandCodec.publishHead(
                    target, message.ttlMs(), message.bodyBytes(), targets, targets.length / 2);
            writeHead(target);
            message.copyBody(target);
        }

        /// Bytes of the publish command of a message whose body goes in pieces.
        public int chunkedBytes() {
            return QueueCommandCodec.onceHeadBytes(publisher(message))
                    + QueueCommandCodec.chunkedHeadBytes(targets.length / 2)
                    + StoredMessage.bytes(
                            utf8(message.exchange()),
                            utf8(message.routingKey()),
                            message.properties().remaining(),
                            0);
        }

        /// Writes that command, of [#chunkedBytes].
        public void writeChunked(ByteBuffer target, long part, long upload, int chunks) {
            once(target, publisher(message), message);
            QueueCommandCodec.chunkedHead(
                    target,
                    part,
                    upload,
                    chunks,
                    message.ttlMs(),
                    message.bodyBytes(),
                    targets,
                    targets.length / 2);
            writeHead(target);
        }

        private void writeHead(ByteBuffer target) {
            StoredMessage.writeHead(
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

    private static void once(
            ByteBuffer target, byte @Nullable [] publisher, OutgoingMessage message) {
        PublishId id = message.publishId();
        if (id != null && publisher != null) {
            QueueCommandCodec.onceHead(target, publisher, id.sequence());
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
