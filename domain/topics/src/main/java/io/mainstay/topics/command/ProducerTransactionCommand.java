package io.mainstay.topics.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.FieldOrder;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.ProducerTransactions.Producer;

import java.util.List;

/// Changes the state of a producer transaction. See [ProducerTransactions].
///
/// [Begin], [Add] and [End] are only read, from logs that were written below format level 5.
/// [Ended] completes a transaction that they opened, which has no number. Fields named `spareId`
/// hold a random producer id, which is used if a new one is needed.
@Encoded
@Since(ProducerTransactionCommand.LEVEL)
public sealed interface ProducerTransactionCommand {

    /// The format level of the first four commands.
    int LEVEL = 2;

    FieldCodec<ProducerTransactionCommand> CODEC = FieldCodec.of(ProducerTransactionCommand.class);

    /// The transactional id.
    String name();

    @Tag(1)
    @FieldOrder({"name", "expected", "timeoutMs", "spareId"})
    record Begin(String name, int timeoutMs, Producer expected, long spareId)
            implements ProducerTransactionCommand {}

    /// @param groups partitions of `__consumer_offsets`
    @Tag(2)
    record Add(String name, Producer producer, List<Long> partitions, List<Integer> groups)
            implements ProducerTransactionCommand {}

    /// @param fence whether the transaction timed out, which fences its producer
    @Tag(3)
    record End(String name, Producer producer, boolean commit, boolean fence)
            implements ProducerTransactionCommand {}

    @Tag(4)
    record Ended(String name, Producer producer) implements ProducerTransactionCommand {}

    /// Assigns a producer instance its epoch, and fences all earlier instances.
    ///
    /// @param expected the instance's id and epoch if it is recovering from an error, or
    ///     [Producer#NONE]
    @Tag(5)
    @Since(FormatLevel.V0_3)
    @FieldOrder({"name", "expected", "timeoutMs", "spareId"})
    record Initialize(String name, int timeoutMs, Producer expected, long spareId)
            implements ProducerTransactionCommand {}

    /// Adds partitions to the transaction. The first such command opens the transaction and assigns
    /// its number.
    ///
    /// @param groups partitions of `__consumer_offsets`
    @Tag(6)
    @Since(FormatLevel.V0_3)
    record Enlist(String name, Producer producer, List<Long> partitions, List<Integer> groups)
            implements ProducerTransactionCommand {}

    /// Decides to commit or abort the transaction, at the producer's request.
    ///
    /// @param bumpsEpoch whether the producer uses version 2 of the transaction protocol
    @Tag(7)
    @Since(FormatLevel.V0_3)
    record Decide(String name, Producer producer, boolean commit, boolean bumpsEpoch, long spareId)
            implements ProducerTransactionCommand {}

    /// Aborts the transaction if it is still open and has timed out.
    @Tag(8)
    @Since(FormatLevel.V0_3)
    record Expire(String name, long spareId) implements ProducerTransactionCommand {}

    /// Records that all markers of the transaction with that number are stored.
    @Tag(9)
    @Since(FormatLevel.V0_3)
    record Complete(String name, long number) implements ProducerTransactionCommand {}

    /// Fences every producer after a restore, and aborts the open transactions. A running producer
    /// would otherwise commit a transaction of which some records are lost.
    @Tag(10)
    @Since(FormatLevel.V0_5)
    record FenceAll() implements ProducerTransactionCommand {
        @Override
        public String name() {
            return "";
        }
    }

    /// Removes the transactional ids of a namespace that is being deleted.
    @Tag(11)
    @Since(FormatLevel.V0_5)
    record ForgetNamespace(String namespace) implements ProducerTransactionCommand {
        @Override
        public String name() {
            return "";
        }
    }

    /// Whether the command is accepted even when the disk is full, because an open transaction
    /// blocks `read_committed` consumers.
    default boolean endsTransaction() {
        return switch (this) {
            case Begin _, Add _, Initialize _, Enlist _ -> false;
            case End _, Ended _, Decide _, Expire _, Complete _, FenceAll _, ForgetNamespace _ ->
                    true;
        };
    }
}
