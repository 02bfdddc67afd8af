package io.mainstay.transactions.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.rpc.RpcMethod.Codec;
import io.mainstay.transactions.api.JobOutcome;
import io.mainstay.transactions.api.MessageTopicOutcome;
import io.mainstay.transactions.api.RowLocks.LockOutcome;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.command.TransactionReader;
import io.mainstay.transactions.command.TransactionWriter;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Encodes the replies of this domain's state machines for a node that has no replica. Each reply
/// is the number of its type, followed by its fields.
final class ReplyCodecs {

    static final Codec<TransactionOutcome> TRANSACTION =
            of(ReplyCodecs::writeTransaction, ReplyCodecs::readTransaction);

    static final Codec<LockOutcome> LOCK =
            Codec.ofFields(ReplyCodecs::writeLock, ReplyCodecs::readLock);
    static final Codec<JobOutcome> JOB =
            Codec.ofFields(ReplyCodecs::writeJob, ReplyCodecs::readJob);
    static final Codec<MessageTopicOutcome> TOPIC =
            Codec.ofFields(ReplyCodecs::writeTopic, ReplyCodecs::readTopic);

    private ReplyCodecs() {}

    /// Creates the codec of a value that contains parts of transactions.
    static <T> Codec<T> of(
            BiConsumer<TransactionWriter, T> writer, Function<TransactionReader, T> reader) {
        return new Codec<>() {
            @Override
            public ByteBuffer write(T value) {
                TransactionWriter out = new TransactionWriter(256);
                writer.accept(out, value);
                return out.finish();
            }

            @Override
            public T read(ByteBuffer bytes) {
                return reader.apply(new TransactionReader(bytes));
            }
        };
    }

    /// Creates the codec of a list: its size, then its items.
    static <T> Codec<List<T>> listOf(
            BiConsumer<TransactionWriter, T> writer, Function<TransactionReader, T> reader) {
        return of(
                (out, items) -> writeList(out, items, item -> writer.accept(out, item)),
                in -> readList(in, () -> reader.apply(in)));
    }

    private static void writeTransaction(TransactionWriter out, TransactionOutcome outcome) {
        switch (outcome) {
            case TransactionOutcome.Done(var transaction) -> {
                out.number(1);
                out.transaction(transaction);
            }
            case TransactionOutcome.NotFound _ -> out.number(2);
            case TransactionOutcome.Conflict(var transaction, String message) -> {
                out.number(3);
                out.transaction(transaction);
                out.text(message);
            }
            case TransactionOutcome.Rejected(var reason, String message) ->
                    out.number(4).number(reason.number()).text(message);
            case TransactionOutcome.Unknown(String message) -> out.number(5).text(message);
        }
    }

    private static TransactionOutcome readTransaction(TransactionReader in) {
        int type = (int) in.number();
        return switch (type) {
            case 1 -> new TransactionOutcome.Done(in.transaction());
            case 2 -> new TransactionOutcome.NotFound();
            case 3 -> new TransactionOutcome.Conflict(in.transaction(), in.text());
            case 4 ->
                    new TransactionOutcome.Rejected(
                            NumberedEnum.of(TransactionOutcome.Reason.class, in.number()),
                            in.text());
            case 5 -> new TransactionOutcome.Unknown(in.text());
            default -> throw unknownType(type);
        };
    }

    private static void writeLock(FieldWriter out, LockOutcome outcome) {
        switch (outcome) {
            case LockOutcome.Granted(List<String> rows) -> writeTexts(out.number(1), rows);
            case LockOutcome.Locked(String row, String gid) -> out.number(2).text(row).text(gid);
            case LockOutcome.Unavailable(String message) -> out.number(3).text(message);
        }
    }

    private static LockOutcome readLock(FieldReader in) {
        int type = (int) in.number();
        return switch (type) {
            case 1 -> new LockOutcome.Granted(readTexts(in));
            case 2 -> new LockOutcome.Locked(in.text(), in.text());
            case 3 -> new LockOutcome.Unavailable(in.text());
            default -> throw unknownType(type);
        };
    }

    private static void writeJob(FieldWriter out, JobOutcome outcome) {
        switch (outcome) {
            case JobOutcome.Done _ -> out.number(1);
            case JobOutcome.NotFound _ -> out.number(2);
            case JobOutcome.Rejected(boolean retryable, String message) ->
                    out.number(3).flag(retryable).text(message);
            case JobOutcome.Unknown(String message) -> out.number(4).text(message);
        }
    }

    private static JobOutcome readJob(FieldReader in) {
        int type = (int) in.number();
        return switch (type) {
            case 1 -> new JobOutcome.Done();
            case 2 -> new JobOutcome.NotFound();
            case 3 -> new JobOutcome.Rejected(in.flag(), in.text());
            case 4 -> new JobOutcome.Unknown(in.text());
            default -> throw unknownType(type);
        };
    }

    private static void writeTopic(FieldWriter out, MessageTopicOutcome outcome) {
        switch (outcome) {
            case MessageTopicOutcome.Done _ -> out.number(1);
            case MessageTopicOutcome.NotFound _ -> out.number(2);
            case MessageTopicOutcome.Rejected(boolean retryable, String message) ->
                    out.number(3).flag(retryable).text(message);
            case MessageTopicOutcome.Unknown(String message) -> out.number(4).text(message);
        }
    }

    private static MessageTopicOutcome readTopic(FieldReader in) {
        int type = (int) in.number();
        return switch (type) {
            case 1 -> new MessageTopicOutcome.Done();
            case 2 -> new MessageTopicOutcome.NotFound();
            case 3 -> new MessageTopicOutcome.Rejected(in.flag(), in.text());
            case 4 -> new MessageTopicOutcome.Unknown(in.text());
            default -> throw unknownType(type);
        };
    }

    static void writeTexts(FieldWriter out, List<String> texts) {
        writeList(out, texts, out::text);
    }

    static List<String> readTexts(FieldReader in) {
        return readList(in, in::text);
    }

    static <T> void writeList(FieldWriter out, List<T> items, Consumer<T> writeItem) {
        out.number(items.size());
        items.forEach(writeItem);
    }

    static <T> List<T> readList(FieldReader in, Supplier<T> readItem) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            items.add(readItem.get());
        }
        return items;
    }

    private static IllegalArgumentException unknownType(int type) {
        return new IllegalArgumentException("unknown reply type " + type);
    }
}
