package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;
import io.mainstay.common.StoredLength;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.command.QueueCommand.CommitHeld;
import io.mainstay.messaging.queue.command.QueueCommand.Held;
import io.mainstay.messaging.queue.command.QueueCommand.Once;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.PublishChunked;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The commands of transactions that are too large for one log entry. They wait here for their
/// commit, and have no visible effect until then.
final class HeldCommands {

    /// A transaction that is idle for this long is abandoned: its process has died.
    private static final long TIMEOUT_MS = 600_000;

    private static final long PUBLISH = 1;
    private static final long CHUNKED = 2;
    private static final long SETTLE = 3;
    private static final long ONCE = 4;
    private static final long REJECT = 5;

    private final TreeMap<Key, Transaction> transactions = new TreeMap<>();

    private record Key(long process, long transaction) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int processes = Long.compare(process, other.process);
            return processes != 0 ? processes : Long.compare(transaction, other.transaction);
        }
    }

    private static final class Transaction {
        long timeMs;
        final List<QueueCommand> commands = new ArrayList<>();
    }

    void add(long timeMs, Held held) {
        Transaction transaction =
                transactions.computeIfAbsent(
                        new Key(held.process(), held.transaction()), name -> new Transaction());
        transaction.timeMs = timeMs;
        transaction.commands.add(held.command());
    }

    /// Removes and returns a transaction's commands; `null` if their count does not match the
    /// commit.
    @Nullable List<QueueCommand> take(CommitHeld commit) {
        Transaction found = transactions.remove(new Key(commit.process(), commit.transaction()));
        return found == null || found.commands.size() != commit.commands() ? null : found.commands;
    }

    /// Drops abandoned transactions. Cheap while nothing is held.
    void expire(long timeMs) {
        if (!transactions.isEmpty()) {
            transactions.values().removeIf(old -> old.timeMs < timeMs - TIMEOUT_MS);
        }
    }

    /// Returns the time at which the next transaction expires; [Long#MAX_VALUE] if nothing is held.
    long expiresMs() {
        long earliest = Long.MAX_VALUE;
        for (Transaction transaction : transactions.values()) {
            earliest = Math.min(earliest, transaction.timeMs + TIMEOUT_MS + 1);
        }
        return earliest;
    }

    /// Reports the payloads of held messages whose address is at least `from` and below `to`.
    /// [ChunkedBodyIndex] reports the chunks.
    void forEachPayload(long from, long to, PayloadSink sink) {
        for (Transaction transaction : transactions.values()) {
            forEachPayloadOf(transaction.commands, from, to, sink);
        }
    }

    static void forEachPayloadOf(
            List<QueueCommand> commands, long from, long to, PayloadSink sink) {
        for (QueueCommand command : commands) {
            switch (command instanceof Once once ? once.publish() : command) {
                case Publish publish ->
                        reportIfInRange(publish.address(), publish.bytes(), from, to, sink);
                case PublishChunked publish ->
                        reportIfInRange(publish.address(), publish.bytes(), from, to, sink);
                default -> {}
            }
        }
    }

    private static void reportIfInRange(
            long address, int bytes, long from, long to, PayloadSink sink) {
        if (address >= from && address < to) {
            sink.accept(address, bytes);
        }
    }

    void clear() {
        transactions.clear();
    }

    /// ```
    /// count | for each transaction: process, transaction, timeMs, commands
    ///         for each command:     kind and its numbers; lists are prefixed with their length
    /// ```
    void write(QueueSnapshot.Writer out) {
        out.put(transactions.size());
        transactions.forEach(
                (name, transaction) -> {
                    out.put(name.process);
                    out.put(name.transaction);
                    out.put(transaction.timeMs);
                    out.put(transaction.commands.size());
                    transaction.commands.forEach(command -> write(command, out));
                });
    }

    static void write(QueueCommand command, QueueSnapshot.Writer out) {
        switch (command) {
            case Publish publish -> {
                out.put(PUBLISH);
                write(publish, out);
            }
            case PublishChunked(
                            long process,
                            long upload,
                            int chunks,
                            long address,
                            int bytes,
                            int bodyBytes,
                            long ttlMs,
                            long[] targets) -> {
                out.put(CHUNKED);
                out.put(process);
                out.put(upload);
                out.put(chunks);
                write(new Publish(address, bytes, bodyBytes, ttlMs, targets), out);
            }
            case Once(String publisher, long sequence, QueueCommand publish) -> {
                out.put(ONCE);
                out.put(sequence);
                byte[] name = publisher.getBytes(StandardCharsets.UTF_8);
                out.put(name.length);
                for (byte one : name) {
                    out.put(one);
                }
                write(publish, out);
            }
            case BeginHandoff reject -> {
                out.put(REJECT);
                out.put(reject.source());
                out.put(reject.key());
                out.put(reject.mayUseJmsFallback() ? 1 : 0);
            }
            case Settle(long queue, long[] ranges) -> {
                out.put(SETTLE);
                out.put(queue);
                write(ranges, out);
            }
            default ->
                    throw new IllegalArgumentException(
                            "Command not allowed in a transaction: " + command);
        }
    }

    private static void write(Publish publish, QueueSnapshot.Writer out) {
        out.put(publish.address());
        out.put((long) publish.bytes() << 32 | publish.bodyBytes());
        out.put(publish.ttlMs());
        write(publish.targets(), out);
    }

    private static void write(long[] numbers, QueueSnapshot.Writer out) {
        out.put(numbers.length);
        for (long number : numbers) {
            out.put(number);
        }
    }

    void read(StoredInput in) {
        clear();
        for (long left = in.getLong(); left > 0; left--) {
            Key name = new Key(in.getLong(), in.getLong());
            Transaction transaction = new Transaction();
            transaction.timeMs = in.getLong();
            for (long commands = in.getLong(); commands > 0; commands--) {
                transaction.commands.add(readCommand(in));
            }
            transactions.put(name, transaction);
        }
    }

    static QueueCommand readCommand(StoredInput in) {
        long kind = in.getLong();
        if (kind == PUBLISH) {
            return readPublish(in);
        }
        if (kind == CHUNKED) {
            long process = in.getLong();
            long upload = in.getLong();
            int chunks = (int) in.getLong();
            Publish publish = readPublish(in);
            return new PublishChunked(
                    process,
                    upload,
                    chunks,
                    publish.address(),
                    publish.bytes(),
                    publish.bodyBytes(),
                    publish.ttlMs(),
                    publish.targets());
        }
        if (kind == SETTLE) {
            return new Settle(in.getLong(), readLongs(in));
        }
        if (kind == REJECT) {
            return BeginHandoff.ofReject(in.getLong(), in.getLong(), in.getLong() == 1);
        }
        if (kind == ONCE) {
            long sequence = in.getLong();
            byte[] name = new byte[StoredLength.readLongCount(in)];
            for (int i = 0; i < name.length; i++) {
                name[i] = (byte) in.getLong();
            }
            return new Once(new String(name, StandardCharsets.UTF_8), sequence, readCommand(in));
        }
        throw new IllegalArgumentException("Unknown held command kind " + kind);
    }

    private static Publish readPublish(StoredInput in) {
        long address = in.getLong();
        long sizes = in.getLong();
        return new Publish(address, (int) (sizes >>> 32), (int) sizes, in.getLong(), readLongs(in));
    }

    private static long[] readLongs(StoredInput in) {
        long[] numbers = new long[StoredLength.readLongCount(in)];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = in.getLong();
        }
        return numbers;
    }
}
