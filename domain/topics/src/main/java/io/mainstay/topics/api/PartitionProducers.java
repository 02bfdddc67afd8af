package io.mainstay.topics.api;

import io.mainstay.topics.api.ProducerTransactions.Producer;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Lists a partition's producers and aborts their hanging transactions, for operators. Thread-safe;
/// nothing blocks.
public interface PartitionProducers {

    /// Lists the idempotent producers that wrote to a partition within the last day.
    ///
    /// @param done called once, on any thread; receives `null` if the partition does not exist or
    ///     this node is not its leader
    void list(TopicView topic, int partition, Consumer<@Nullable List<ActiveProducer>> done);

    /// Aborts a hanging transaction in one partition, which unblocks `read_committed` consumers. A
    /// transaction hangs if a record arrives after the transaction has ended.
    CompletableFuture<AbortResult> abortHanging(TopicView topic, int partition, Producer producer);

    /// A producer's state in one partition.
    ///
    /// @param lastSequence the sequence number of its last record; -1 if it has written none in
    ///     this epoch
    /// @param lastWriteMs the Unix time of its last batch
    /// @param transactionStartOffset the first offset of its open transaction; -1 if none is open
    record ActiveProducer(
            Producer producer, int lastSequence, long lastWriteMs, long transactionStartOffset) {}

    enum AbortResult {
        DONE,

        /// The transaction is not hanging: it is still open or being completed, and is not aborted
        /// in a single partition.
        STILL_OPEN,

        /// This node is not the partition's leader, or cannot write now.
        NOT_LEADER
    }
}
