package io.mainstay.topics.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.ProducerTransactions.Producer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Changes the state of a producer transaction. See [ProducerTransactions].
///
/// [Begin], [Add], [End] and [Ended] are written while the cluster's format level (the version of
/// its stored formats) is below 5, the others from that level on. Fields named `spareId` hold a
/// random producer id, which is used if a new one is needed.
public sealed interface ProducerTransactionCommand {

    /// The format level of the first four commands.
    int LEVEL = 2;

    /// The transactional id.
    String name();

    record Begin(String name, int timeoutMs, Producer expected, long spareId)
            implements ProducerTransactionCommand {}

    /// @param groups partitions of `__consumer_offsets`
    record Add(String name, Producer producer, List<Long> partitions, List<Integer> groups)
            implements ProducerTransactionCommand {}

    /// @param fence whether the transaction timed out, which fences its producer
    record End(String name, Producer producer, boolean commit, boolean fence)
            implements ProducerTransactionCommand {}

    record Ended(String name, Producer producer) implements ProducerTransactionCommand {}

    /// Assigns a producer instance its epoch, and fences all earlier instances.
    ///
    /// @param expected the instance's id and epoch if it is recovering from an error, or
    ///     [Producer#NONE]
    record Initialize(String name, int timeoutMs, Producer expected, long spareId)
            implements ProducerTransactionCommand {}

    /// Adds partitions to the transaction. The first such command opens the transaction and assigns
    /// its number.
    ///
    /// @param groups partitions of `__consumer_offsets`
    record Enlist(String name, Producer producer, List<Long> partitions, List<Integer> groups)
            implements ProducerTransactionCommand {}

    /// Decides to commit or abort the transaction, at the producer's request.
    ///
    /// @param bumpsEpoch whether the producer uses version 2 of the transaction protocol
    record Decide(String name, Producer producer, boolean commit, boolean bumpsEpoch, long spareId)
            implements ProducerTransactionCommand {}

    /// Aborts the transaction if it is still open and has timed out.
    record Expire(String name, long spareId) implements ProducerTransactionCommand {}

    /// Records that all markers of the transaction with that number are stored.
    record Complete(String name, long number) implements ProducerTransactionCommand {}

    /// The format level that a node needs to read this command.
    default int level() {
        return switch (this) {
            case Begin _, Add _, End _, Ended _ -> LEVEL;
            case Initialize _, Enlist _, Decide _, Expire _, Complete _ -> FormatLevel.V0_3;
        };
    }

    /// Whether the command is accepted even when the disk is full, because an open transaction
    /// blocks `read_committed` consumers.
    default boolean endsTransaction() {
        return switch (this) {
            case Begin _, Add _, Initialize _, Enlist _ -> false;
            case End _, Ended _, Decide _, Expire _, Complete _ -> true;
        };
    }

    static ByteBuffer encode(ProducerTransactionCommand command) {
        FieldWriter out = new FieldWriter(128);
        switch (command) {
            case Begin(String name, int timeoutMs, Producer expected, long spareId) ->
                    write(1, name, expected, out).number(timeoutMs).number(spareId);
            case Add(String name, Producer producer, var partitions, var groups) ->
                    write(partitions, groups, write(2, name, producer, out));
            case End(String name, Producer producer, boolean commit, boolean fence) ->
                    write(3, name, producer, out).flag(commit).flag(fence);
            case Ended(String name, Producer producer) -> write(4, name, producer, out);
            case Initialize(String name, int timeoutMs, Producer expected, long spareId) ->
                    write(5, name, expected, out).number(timeoutMs).number(spareId);
            case Enlist(String name, Producer producer, var partitions, var groups) ->
                    write(partitions, groups, write(6, name, producer, out));
            case Decide(
                            String name,
                            Producer producer,
                            boolean commit,
                            boolean bump,
                            long spareId) ->
                    write(7, name, producer, out).flag(commit).flag(bump).number(spareId);
            case Expire(String name, long spareId) -> out.number(8).text(name).number(spareId);
            case Complete(String name, long number) -> out.number(9).text(name).number(number);
        }
        return out.finish();
    }

    private static FieldWriter write(int kind, String name, Producer producer, FieldWriter out) {
        return out.number(kind).text(name).number(producer.id()).number(producer.epoch());
    }

    private static void write(List<Long> partitions, List<Integer> groups, FieldWriter out) {
        out.number(partitions.size());
        partitions.forEach(out::number);
        out.number(groups.size());
        groups.forEach(out::number);
    }

    static ProducerTransactionCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        FieldReader in = new FieldReader(bytes);
        int kind = (int) in.number();
        String name = in.text();
        return switch (kind) {
            case 1, 5 -> {
                Producer expected = producer(in);
                yield kind == 1
                        ? new Begin(name, (int) in.number(), expected, in.number())
                        : new Initialize(name, (int) in.number(), expected, in.number());
            }
            case 2 -> new Add(name, producer(in), numbers(in), groups(in));
            case 3 -> new End(name, producer(in), in.flag(), in.flag());
            case 4 -> new Ended(name, producer(in));
            case 6 -> new Enlist(name, producer(in), numbers(in), groups(in));
            case 7 -> new Decide(name, producer(in), in.flag(), in.flag(), in.number());
            case 8 -> new Expire(name, in.number());
            case 9 -> new Complete(name, in.number());
            default ->
                    throw new Check.InvariantViolation(
                            "Unknown producer transaction command kind " + kind);
        };
    }

    private static Producer producer(FieldReader in) {
        return new Producer(in.number(), (short) in.number());
    }

    private static List<Long> numbers(FieldReader in) {
        List<Long> numbers = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            numbers.add(in.number());
        }
        return numbers;
    }

    private static List<Integer> groups(FieldReader in) {
        return numbers(in).stream().map(Long::intValue).toList();
    }
}
