package io.mainstay.messaging.queue.simulation;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.command.QueueCommandCodec;
import io.mainstay.messaging.queue.simulation.SimTopology.Kind;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.PublishReply;
import io.mainstay.messaging.queue.state.QueueState;
import io.mainstay.messaging.topology.TopologyFixture;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The clients of one data group: a publisher, a transactional client, and consumers of each queue.
/// They reconnect when a node stops or loses leadership.
final class SimQueueClients {

    /// Bodies of this size are sent as chunks.
    static final int LARGE_BYTES = 1_500;

    private static final long MS = 1_000_000;

    /// One group gets a backlog whose index spills to files.
    private static final int LONG_BACKLOG_BATCH = 300;

    private static final int BACKLOG_BATCH = 40;

    private final QueueWorkload workload;
    private final MessageChecker messageChecker;
    private final SimTopology topology;
    private final RandomGenerator random;
    private final int group;
    private @Nullable SimBroker assumedLeader;
    private @Nullable Publisher publisher;
    private final List<Reader> readers = new ArrayList<>();
    private long numbered;

    /// Readers that only their node's crash ends, whatever happens to its replica.
    private final List<SimStreamConsumer> lastingReaders = new ArrayList<>();

    /// A publisher's connection.
    private record Publisher(SimBroker at, QueueSession session, long number) {}

    SimQueueClients(QueueWorkload workload, RandomGenerator random, int group) {
        this.workload = workload;
        this.messageChecker = workload.messageChecker();
        this.topology = workload.topology();
        this.random = random;
        this.group = group;
    }

    void start() {
        repeat(25, this::publish);
        repeat(60, this::publishLarge);
        repeat(50, this::publishIdempotent);
        repeat(25, this::transact);
        if (topology.spansGroups) {
            repeat(300, this::startLastingReader);
        }
        for (Kind kind : Kind.values()) {
            int consumers =
                    switch (kind) {
                        case BACKLOG, FAR, FAR_SINGLE -> 0;
                        case STREAM, AGED -> 1;
                        case SINGLE -> 3;
                        default -> 2;
                    };
            for (int i = 0; i < consumers; i++) {
                startConsumer(kind);
            }
        }
    }

    private void startLastingReader() {
        SimBroker at = workload.anyBroker(random);
        if (at != null) {
            lastingReaders.add(
                    new SimStreamConsumer(workload, at, queue(Kind.STREAM), true, random));
        }
    }

    private void startConsumer(Kind kind) {
        QueueView queue = topology.queue(group, kind);
        if (Kind.STREAMS.contains(kind)) {
            Reader reader = new Reader(queue);
            readers.add(reader);
            reader.tick();
        } else {
            new ReconnectingConsumer(workload, queue, random, this::broker).tick();
        }
    }

    /// Starts consumers that drain the queues.
    void drain() {
        for (Kind kind : Kind.values()) {
            if (!Kind.REMOTE_KINDS.contains(kind)) {
                startConsumer(kind);
            }
        }
    }

    /// Returns whether every stream has been read to its end.
    boolean areStreamsFullyRead() {
        return Kind.STREAMS.stream().allMatch(this::isFullyRead)
                && lastingReaders.stream()
                        .allMatch(reader -> reader.isClosed() || reader.isAtEnd());
    }

    private boolean isFullyRead(Kind kind) {
        QueueView stream = topology.queue(group, kind);
        SimBroker at = broker();
        QueueState state = at == null ? null : at.machine(group).queue(stream.id());
        PriorityLevel level = state == null ? null : state.level(0);
        return level == null
                || level.live() == 0
                || readers.stream().anyMatch(reader -> reader.isAtEnd(stream, level.tail()));
    }

    private void repeat(int meanMs, Runnable work) {
        double ms = -Math.log(1 - random.nextDouble()) * meanMs;
        workload.runAfter(
                (long) (ms * MS),
                () -> {
                    if (!workload.isHealed()) {
                        work.run();
                        repeat(meanMs, work);
                    }
                });
    }

    /// Returns a running node: the presumed leader, or any other.
    @Nullable SimBroker broker() {
        SimBroker current = assumedLeader;
        if (current == null
                || !current.host.isAlive()
                || current.host.leadingTerm(group) < 0
                || random.nextInt(20) == 0) {
            current = workload.anyBroker(random, group);
            assumedLeader = current;
        }
        return current;
    }

    // --- publishing ------------------------------------------------------------------------------

    private void publish() {
        Publisher from = publisher;
        SimBroker at = broker();
        if (at == null) {
            return;
        }
        if (from == null || from.at != at || random.nextInt(40) == 0) {
            if (from != null && from.at.host.isAlive()) {
                from.session.close();
                from.at.host.afterExternalCall();
            }
            from = new Publisher(at, at.open(), workload.newNumber());
            publisher = from;
        }
        QueueSession session = from.session;
        boolean backlog = random.nextInt(5) == 0;
        QueueView backlogQueue = queue(random.nextInt(8) == 0 ? Kind.AGED : Kind.BACKLOG);
        int batch = group == 1 ? LONG_BACKLOG_BATCH : BACKLOG_BATCH;
        int count = backlog ? batch : 1 + random.nextInt(4);
        for (int i = 0; i < count; i++) {
            List<QueueView> targets = backlog ? List.of(backlogQueue) : targets();
            boolean delayed = !backlog && random.nextInt(3) == 0;
            SentMessage message = message(from.number, backlog ? 8 : 120, targets, delayed);
            session.publish(
                    message,
                    delayed ? delayedTargets(message) : targets,
                    messageChecker::onPublishOutcome,
                    message.id());
        }
        session.flush();
        at.host.afterExternalCall();
    }

    private QueueView queue(Kind kind) {
        return topology.queue(group, kind);
    }

    private QueueView targetQueue(Kind kind) {
        return topology.queue(topology.targetOf(group), kind);
    }

    private List<QueueView> targets() {
        Kind[] kinds = {
            Kind.PLAIN,
            Kind.QUORUM,
            Kind.TTL,
            Kind.PRIORITY,
            Kind.TIMED,
            Kind.SINGLE,
            Kind.STREAM,
            Kind.SHORT
        };
        Set<QueueView> targets = new LinkedHashSet<>();
        targets.add(queue(kinds[random.nextInt(kinds.length)]));
        // Do not combine with the rejecting queue: a rejection hides the outcome for the other
        // queues.
        if (random.nextInt(4) == 0 && !targets.contains(queue(Kind.SHORT))) {
            targets.add(queue(kinds[random.nextInt(kinds.length - 1)]));
        }
        return List.copyOf(targets);
    }

    private SentMessage message(long number, int max, List<QueueView> targets, boolean delayed) {
        Set<Long> found = new LinkedHashSet<>();
        (delayed ? List.of(targetQueue(Kind.PLAIN)) : targets)
                .forEach(queue -> found.add(queue.id()));
        int storedIn = delayed ? topology.targetOf(group) : group;
        found.add(topology.queue(topology.targetOf(storedIn), Kind.DEAD).id());
        SentMessage message =
                new SentMessage(
                        messageChecker.newId(),
                        random.nextInt(max),
                        number,
                        found,
                        delayed ? topology.delayedExchange(group) : "",
                        delayed ? "key" : targets.getFirst().name(),
                        delayed ? 1 + random.nextInt(2_500) : 0,
                        random.nextInt(5),
                        null);
        messageChecker.onSent(message, workload.now());
        return message;
    }

    private List<QueueView> delayedTargets(SentMessage message) {
        var vhost = Objects.requireNonNull(topology.view().vhost(TopologyFixture.VHOST));
        List<QueueView> into = new ArrayList<>();
        vhost.route(
                Objects.requireNonNull(vhost.exchange(message.exchange())),
                message.routingKey(),
                message::headers,
                into);
        return into;
    }

    /// Retries the publish until it has an outcome. The queues store it only once.
    private void publishIdempotent() {
        List<QueueView> targets = targets();
        Set<Long> found = new LinkedHashSet<>();
        targets.forEach(queue -> found.add(queue.id()));
        found.add(targetQueue(Kind.DEAD).id());
        SentMessage message =
                new SentMessage(
                        messageChecker.newId(),
                        random.nextInt(100),
                        workload.newNumber(),
                        found,
                        "",
                        targets.getFirst().name(),
                        0,
                        0,
                        PublishId.withGapTracking("publisher-" + group, 1_001L * numbered++));
        messageChecker.onSent(message, workload.now());
        send(message, targets);
    }

    private void send(SentMessage message, List<QueueView> targets) {
        SimBroker at = broker();
        // An array, so that the lambdas can update it. A node that stops never reports an outcome.
        boolean[] completed = {false};
        if (at != null) {
            QueueSession session = at.open();
            session.publish(
                    message,
                    targets,
                    (id, outcome) -> {
                        if (outcome != PublishOutcome.FAILED && !completed[0]) {
                            completed[0] = true;
                            messageChecker.onPublishOutcome(id, outcome);
                        }
                        session.close();
                    },
                    message.id());
            session.flush();
            at.host.afterExternalCall();
        }
        workload.runAfter(
                (300 + random.nextInt(300)) * MS,
                () -> {
                    if (!completed[0]) {
                        completed[0] = true;
                        send(message, targets);
                    }
                });
    }

    /// Sends two chunks in separate entries, so that one may be lost.
    private void publishLarge() {
        SimBroker at = broker();
        if (at == null) {
            return;
        }
        QueueView queue = queue(random.nextInt(3) == 0 ? Kind.AGED : Kind.PLAIN);
        SentMessage message =
                new SentMessage(
                        messageChecker.newId(),
                        LARGE_BYTES + random.nextInt(1_000),
                        workload.newNumber(),
                        Set.of(queue.id(), targetQueue(Kind.DEAD).id()),
                        "",
                        queue.name(),
                        0,
                        0,
                        null);
        messageChecker.onSent(message, workload.now());
        byte[] body = message.body();
        long upload = at.uploadIds().next();
        int half = body.length / 2;
        var raftGroup = at.replica(group);
        Proposal first = new Proposal(Durability.QUORUM_FSYNC, outcome -> {});
        chunk(first, at.uploadIds().process(), upload, ByteBuffer.wrap(body, 0, half));
        raftGroup.propose(first);
        Proposal second =
                new Proposal(
                        Durability.QUORUM_FSYNC,
                        outcome -> {
                            if (at.host.isAlive()) {
                                messageChecker.onPublishOutcome(message.id(), outcome(outcome));
                            }
                        });
        chunk(
                second,
                at.uploadIds().process(),
                upload,
                ByteBuffer.wrap(body, half, body.length - half));
        byte[] key = queue.name().getBytes(java.nio.charset.StandardCharsets.UTF_8);
        ByteBuffer target =
                second.addInPlace(
                        MachineId.QUEUES,
                        QueueCommandCodec.VERSION,
                        QueueCommandCodec.chunkedHeaderBytes(1)
                                + StoredMessage.bytes(
                                        new byte[0], key, message.properties().remaining(), 0));
        QueueCommandCodec.writeChunkedHeader(
                target,
                at.uploadIds().process(),
                upload,
                2,
                -1,
                body.length,
                new long[] {queue.id(), 0},
                1);
        StoredMessage.writePrefix(target, new byte[0], key, message.properties());
        raftGroup.propose(second);
        at.host.afterExternalCall();
    }

    private static void chunk(Proposal proposal, long process, long upload, ByteBuffer chunk) {
        ByteBuffer target =
                proposal.addInPlace(
                        MachineId.QUEUES,
                        QueueCommandCodec.VERSION,
                        QueueCommandCodec.CHUNK_HEADER_BYTES + chunk.remaining());
        QueueCommandCodec.writeChunkHeader(target, process, upload);
        target.put(chunk);
    }

    private static PublishOutcome outcome(ProposalOutcome outcome) {
        if (outcome instanceof ProposalOutcome.Applied applied) {
            return applied.replies().getLast() == PublishReply.REJECTED
                    ? PublishOutcome.REJECTED
                    : PublishOutcome.CONFIRMED;
        }
        return PublishOutcome.FAILED;
    }

    // --- transactions ----------------------------------------------------------------------------

    /// Gets a message, then acks it and publishes a new one in one transaction.
    private void transact() {
        SimBroker at = broker();
        if (at == null) {
            return;
        }
        QueueSession session = at.open();
        long reader = workload.newNumber();
        QueueView queue = queue(Kind.PLAIN);
        session.get(
                queue,
                false,
                outcome -> {
                    if (outcome instanceof GetOutcome.Fetched(Delivery delivery, long _)) {
                        messageChecker.onDelivered(at.host, reader, queue, delivery);
                        workload.consumers()
                                .onDelivered(at.host, reader, queue, delivery.sequence());
                        commit(at, session, reader, queue, delivery);
                    } else {
                        session.close();
                    }
                });
        at.host.afterExternalCall();
    }

    private void commit(
            SimBroker at, QueueSession session, long reader, QueueView queue, Delivery delivery) {
        int term = at.host.leadingTerm(group);
        SentMessage message = message(workload.newNumber(), 100, List.of(queue), false);
        at.host.schedule(
                random.nextInt(20) * MS,
                () -> {
                    workload.consumers().onReleased(reader, queue, delivery.sequence());
                    session.commit(
                            new Transaction(
                                    List.of(
                                            new Transaction.PendingPublish(
                                                    message, List.of(queue))),
                                    List.of(
                                            new Transaction.PendingSettlement(
                                                    queue,
                                                    null,
                                                    delivery.sequence(),
                                                    Settlement.ACK))),
                            succeeded -> {
                                messageChecker.onPublishOutcome(
                                        message.id(),
                                        succeeded
                                                ? PublishOutcome.CONFIRMED
                                                : PublishOutcome.FAILED);
                                if (succeeded) {
                                    messageChecker.onCommitted(
                                            at.host, term, queue, delivery.sequence());
                                }
                                session.close();
                            });
                });
    }

    // --- consuming -------------------------------------------------------------------------------

    /// A client that reads a stream repeatedly.
    private final class Reader {
        private final QueueView stream;
        private @Nullable SimStreamConsumer current;

        Reader(QueueView stream) {
            this.stream = stream;
        }

        boolean isAtEnd(QueueView wanted, long tail) {
            SimStreamConsumer reading = current;
            return wanted == stream
                    && reading != null
                    && !reading.isClosed()
                    && reading.last() == tail - 1;
        }

        void tick() {
            SimStreamConsumer reading = current;
            if (reading == null || reading.isClosed()) {
                boolean fromReplica = !workload.isHealed() && random.nextInt(3) == 0;
                SimBroker at = fromReplica ? workload.anyBroker(random) : broker();
                if (at != null) {
                    current = new SimStreamConsumer(workload, at, stream, fromReplica, random);
                }
            } else if (workload.isHealed() ? reading.readsReplica() : random.nextInt(20) == 0) {
                reading.close();
            }
            workload.runAfter((20 + random.nextInt(80)) * MS, this::tick);
        }
    }
}
