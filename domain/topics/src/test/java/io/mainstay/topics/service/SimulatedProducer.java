package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.ProducerTransactions.Done;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.view.PartitionView;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/// A transactional producer that writes a record to each partition and an offset, then commits,
/// aborts, stalls past its timeout, or is replaced while its last requests are still in flight.
final class SimulatedProducer {

    private static final int TIMEOUT_MS = 1_500;
    private static final Set<Reason> RETRIABLE =
            Set.of(Reason.BUSY, Reason.UNAVAILABLE, Reason.NOT_COORDINATOR);
    private static final Set<AppendError> RETRIABLE_APPEND =
            Set.of(
                    AppendError.BUSY,
                    AppendError.NOT_LEADER,
                    AppendError.NO_PARTITION,
                    AppendError.CONCURRENT_TRANSACTION,
                    AppendError.NOT_FIRST_BATCH);

    private static final class Transaction {
        final Producer producer;
        final long offset;
        boolean committed;

        Transaction(Producer producer, long offset) {
            this.producer = producer;
            this.offset = offset;
        }
    }

    private record StoredRecord(Transaction transaction, int partition, long offset) {}

    private final String name;
    private final boolean version2;
    private final SimulatedCluster cluster;
    private final SimulatedConsumerGroup group;
    private final List<StoredRecord> records = new ArrayList<>();
    private final int[] sequences = new int[SimulatedCluster.PARTITIONS];
    private boolean stopped;

    SimulatedProducer(boolean version2, SimulatedCluster cluster, SimulatedConsumerGroup group) {
        this.name = "producer of " + group.name;
        this.version2 = version2;
        this.cluster = cluster;
        this.group = group;
    }

    /// Starts a new instance, which fences the previous one.
    void initialize() {
        call(
                broker -> broker.transactions.initProducer(name, TIMEOUT_MS, Producer.NONE),
                outcome -> {
                    SimHost.require(
                            outcome instanceof Done, "%s was not initialized: %s", name, outcome);
                    Arrays.fill(sequences, 0);
                    begin(((Done) outcome).producer());
                });
    }

    /// Retries a request to the transaction coordinator until its outcome is final.
    private void call(
            Function<SimulatedBroker, CompletableFuture<Outcome>> request, Consumer<Outcome> then) {
        cluster.send(
                request,
                outcome -> {
                    if (outcome == null
                            || (outcome instanceof Rejected(Reason reason)
                                    && RETRIABLE.contains(reason))) {
                        call(request, then);
                    } else {
                        then.accept(outcome);
                    }
                });
    }

    private void begin(Producer producer) {
        if (cluster.healed) {
            stopped = true;
            return;
        }
        Transaction transaction = new Transaction(producer, group.nextOffset());
        if (version2) {
            write(transaction, 0);
            return;
        }
        call(
                broker -> {
                    var topic = SimulatedCluster.topic(broker);
                    return broker.transactions.addPartitions(
                            name,
                            producer,
                            List.of(topic.partitionId(0), topic.partitionId(1)),
                            List.of(group.name));
                },
                outcome ->
                        orAbort(outcome instanceof Done, transaction, () -> write(transaction, 0)));
    }

    private void orAbort(boolean succeeded, Transaction transaction, Runnable next) {
        if (succeeded) {
            next.run();
        } else {
            end(transaction, false);
        }
    }

    private void write(Transaction transaction, int partition) {
        if (partition == SimulatedCluster.PARTITIONS) {
            commitOffset(
                    transaction,
                    transaction.offset,
                    stored -> orAbort(stored, transaction, () -> finish(transaction)));
        } else {
            produce(
                    transaction,
                    partition,
                    sequences[partition]++,
                    stored ->
                            orAbort(stored, transaction, () -> write(transaction, partition + 1)));
        }
    }

    private void produce(
            Transaction transaction, int partition, int sequence, Consumer<Boolean> then) {
        Producer producer = transaction.producer;
        cluster.<Result<AppendedBatch>>send(
                broker -> {
                    CompletableFuture<Result<AppendedBatch>> outcome = new CompletableFuture<>();
                    MemoryRecords batch =
                            MemoryRecords.withTransactionalRecords(
                                    Compression.NONE,
                                    producer.id(),
                                    producer.epoch(),
                                    sequence,
                                    new SimpleRecord(-1, new byte[8]));
                    broker.topicStore.append(
                            SimulatedCluster.topic(broker),
                            partition,
                            batch.buffer(),
                            new TransactionalWrite(name, version2),
                            true,
                            outcome::complete);
                    return outcome;
                },
                outcome -> {
                    Long offset = baseOffset(outcome);
                    if (offset != null) {
                        records.add(new StoredRecord(transaction, partition, offset));
                        then.accept(true);
                    } else if (outcome instanceof Result.Rejected<AppendedBatch> rejected
                            && !RETRIABLE_APPEND.contains(AppendError.of(rejected.reason()))) {
                        then.accept(false);
                    } else {
                        produce(transaction, partition, sequence, then);
                    }
                });
    }

    private static @Nullable Long baseOffset(@Nullable Result<AppendedBatch> outcome) {
        return switch (outcome) {
            case Result.Applied(AppendedBatch.Stored stored) -> stored.baseOffset();
            case Result.Applied(AppendedBatch.Duplicate duplicate) -> duplicate.baseOffset();
            case null, default -> null;
        };
    }

    private void commitOffset(Transaction transaction, long offset, Consumer<Boolean> then) {
        var partition = new TxnOffsetCommitRequestPartition().setCommittedOffset(offset);
        var topic =
                new TxnOffsetCommitRequestTopic()
                        .setName(SimulatedCluster.TOPIC)
                        .setPartitions(List.of(partition));
        var data =
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(name)
                        .setGroupId(group.name)
                        .setProducerId(transaction.producer.id())
                        .setProducerEpoch(transaction.producer.epoch())
                        .setTopics(List.of(topic));
        cluster.send(
                new TxnOffsetCommitRequest(data, (short) (version2 ? 5 : 3)),
                TxnOffsetCommitResponseData.class,
                response -> {
                    Errors error =
                            response == null
                                    ? Errors.REQUEST_TIMED_OUT
                                    : Errors.forCode(
                                            response.topics()
                                                    .getFirst()
                                                    .partitions()
                                                    .getFirst()
                                                    .errorCode());
                    if (error.exception() instanceof RetriableException) {
                        commitOffset(transaction, offset, then);
                    } else {
                        then.accept(error == Errors.NONE);
                    }
                });
    }

    private void finish(Transaction transaction) {
        switch (cluster.random().nextInt(20)) {
            case 0 -> cluster.later(2L * TIMEOUT_MS * MS, () -> end(transaction, true));
            case 1, 2, 3 -> {
                sendLate(transaction);
                initialize();
            }
            case 4, 5, 6, 7 -> {
                if (version2) {
                    sendLate(transaction);
                }
                end(transaction, false);
            }
            default -> end(transaction, true);
        }
    }

    /// Sends late requests of a transaction that is never committed. They must not become part of a
    /// later one.
    private void sendLate(Transaction transaction) {
        int sequence = sequences[0];
        cluster.later(
                cluster.random().nextLong(100 * MS),
                () -> produce(transaction, 0, sequence, stored -> {}));
        cluster.later(
                cluster.random().nextLong(100 * MS),
                () -> commitOffset(transaction, Integer.MAX_VALUE, stored -> {}));
    }

    private void end(Transaction transaction, boolean commit) {
        if (commit) {
            group.allow(transaction.offset);
        }
        call(
                broker ->
                        broker.transactions.endTransaction(
                                name, transaction.producer, commit, version2),
                outcome -> {
                    if (outcome instanceof Done(Producer next)) {
                        onEnded(transaction, commit, next);
                    } else if (version2 && commit && outcome.equals(new Rejected(Reason.FENCED))) {
                        end(transaction, false);
                    } else {
                        SimHost.require(!version2, "%s cannot continue after %s", name, outcome);
                        initialize();
                    }
                });
    }

    private void onEnded(Transaction transaction, boolean commit, Producer next) {
        transaction.committed = commit;
        if (commit) {
            group.onAcknowledged(transaction.offset);
        }
        if (version2) {
            Arrays.fill(sequences, 0);
        }
        begin(next);
    }

    boolean isStopped() {
        return stopped;
    }

    /// A `read_committed` consumer sees a record exactly if its transaction was committed.
    void checkRecords(IntFunction<PartitionView> partitions) {
        for (StoredRecord record : records) {
            boolean aborted =
                    partitions.apply(record.partition).aborted().stream()
                            .anyMatch(
                                    range ->
                                            range.producerId() == record.transaction.producer.id()
                                                    && range.firstOffset() <= record.offset
                                                    && record.offset < range.lastOffset());
            SimHost.require(
                    aborted != record.transaction.committed,
                    "record %d of partition %d is %s, unlike its transaction of %s",
                    record.offset,
                    record.partition,
                    aborted ? "aborted" : "committed",
                    name);
        }
    }
}
