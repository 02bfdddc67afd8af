package io.mainstay.log.api;

import io.mainstay.log.api.ProducerTransactions.Producer;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Who writes to a partition, and what they left open there, for admins. Thread-safe; nothing blocks.
public interface PartitionProducers {

    /// Finds the producers that number their records and wrote to a partition within a day.
    ///
    /// @param done called once, on any thread; `null`: this node does not lead the partition, or it is not there
    void list(TopicView topic, int partition, Consumer<@Nullable List<ActiveProducer>> done);

    /// Gives up what a producer left open in one partition after its transaction had ended, as a record does that comes late. Readers of committed records go on
    /// then.
    CompletableFuture<AbortResult> abortHanging(TopicView topic, int partition, Producer producer);

    /// A producer, as a partition knows it.
    ///
    /// @param lastSequence number of its last record; -1: it has written none in this epoch
    /// @param lastWriteMs Unix time of its last batch
    /// @param transactionStartOffset offset of the first record of its open transaction; -1: none
    ///     is open
    record ActiveProducer(Producer producer, int lastSequence, long lastWriteMs, long transactionStartOffset) {}

    enum AbortResult {
        DONE,

        /// Its transaction is open or being ended, in all its partitions together: this one is not taken out.
        STILL_OPEN,

        /// This node does not lead the partition, or cannot write now.
        NOT_LEADER
    }
}
