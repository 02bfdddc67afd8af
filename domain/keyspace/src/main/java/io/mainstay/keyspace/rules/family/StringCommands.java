package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.FAST;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.ALL;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandHandler;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.StringValue;

import org.jspecify.annotations.Nullable;

/// The commands on strings.
final class StringCommands {

    static final int MAX_STRING_BYTES = 512 << 20;

    /// The options of SET and GETEX. An absent one is the empty string.
    private record Options(String condition, boolean returnsOld, String expiry, int amountAt) {

        static Options parse(Arguments args, boolean isSet) {
            String condition = "";
            String expiry = "";
            boolean returnsOld = false;
            int amountAt = 0;
            for (int i = isSet ? 3 : 2; args.has(i); i++) {
                String option = args.option(i);
                boolean isValid = isSet;
                switch (option) {
                    case "NX", "XX" -> condition = exclusive(condition, option);
                    case "GET" -> returnsOld = true;
                    case "KEEPTTL", "PERSIST" -> {
                        expiry = exclusive(expiry, option);
                        isValid = isSet == option.equals("KEEPTTL");
                    }
                    case "EX", "PX", "EXAT", "PXAT" -> {
                        expiry = exclusive(expiry, option);
                        amountAt = ++i;
                        isValid = args.has(amountAt);
                    }
                    default -> isValid = false;
                }
                if (!isValid) {
                    throw CommandException.syntax();
                }
            }
            return new Options(condition, returnsOld, expiry, amountAt);
        }

        private static String exclusive(String earlier, String option) {
            if (!earlier.isEmpty() && !earlier.equals(option)) {
                throw CommandException.syntax();
            }
            return option;
        }

        long deadlineMs(Arguments args, long timeMs) {
            return amountAt == 0
                    ? KeyEntry.NO_DEADLINE
                    : ExpiryUnit.valueOf(expiry).deadlineMs(args, amountAt, 1, timeMs);
        }
    }

    private StringCommands() {}

    static void register(CommandTable table) {
        KeyPositions pairs = KeyPositions.range(1, -1, 2);
        table.add("get", 2, FIRST, StringCommands::get, FAST);
        table.add("mget", -2, ALL, StringCommands::getMany, FAST);
        table.add("getdel", 2, FIRST, StringCommands::getAndDelete, WRITE, FAST);
        table.add("getex", -2, FIRST, StringCommands::getAndExpire, WRITE, FAST);
        table.add("getset", 3, FIRST, StringCommands::getAndSet, WRITE, DENY_OOM, FAST);
        table.add("set", -3, FIRST, StringCommands::set, WRITE, DENY_OOM, FAST);
        table.add("setnx", 3, FIRST, StringCommands::setIfAbsent, WRITE, DENY_OOM, FAST);
        table.add("setex", 4, FIRST, setExpiring(ExpiryUnit.EX), WRITE, DENY_OOM, FAST);
        table.add("psetex", 4, FIRST, setExpiring(ExpiryUnit.PX), WRITE, DENY_OOM, FAST);
        table.add("mset", -3, pairs, StringCommands::setMany, WRITE, DENY_OOM, FAST);
        table.add("msetnx", -3, pairs, StringCommands::setIfAbsent, WRITE, DENY_OOM, FAST);
        table.add("incr", 2, FIRST, increment(1), WRITE, DENY_OOM, FAST);
        table.add("decr", 2, FIRST, increment(-1), WRITE, DENY_OOM, FAST);
        table.add("incrby", 3, FIRST, increment(1), WRITE, DENY_OOM, FAST);
        table.add("decrby", 3, FIRST, increment(-1), WRITE, DENY_OOM, FAST);
        table.add("incrbyfloat", 3, FIRST, StringCommands::incrementFloat, WRITE, DENY_OOM, FAST);
        table.add("append", 3, FIRST, StringCommands::append, WRITE, DENY_OOM, FAST);
        table.add("setrange", 4, FIRST, StringCommands::setRange, WRITE, DENY_OOM);
        table.add("getrange", 4, FIRST, StringCommands::getRange);
        table.add("substr", 4, FIRST, StringCommands::getRange);
        table.add("strlen", 2, FIRST, KeyCommands.size(StringValue.EMPTY), FAST);
    }

    /// Returns a string's content, and charges for it.
    static byte[] content(Execution execution, StringValue value) {
        if (value.isChunked()) {
            Execution.requireReplyFits(value.size());
            execution.budget().chargeCopy(value.size());
        }
        return value.bytes();
    }

    /// Writes into a string, and charges for the copied chunk and for any gap.
    static StringValue overwrite(
            Execution execution, StringValue value, long position, byte[] bytes) {
        if (position > MAX_STRING_BYTES - bytes.length) {
            throw CommandException.of("string exceeds maximum allowed size (proto-max-bulk-len)");
        }
        execution
                .budget()
                .chargeScan(
                        Math.min(value.size(), StringValue.CHUNK_BYTES)
                                + Math.max(0, position - value.size()));
        return value.overwrite((int) position, bytes);
    }

    private static byte @Nullable [] read(Execution execution, byte[] key) {
        StringValue value = execution.find(key, StringValue.class);
        return value == null ? null : content(execution, value);
    }

    private static void write(Execution execution, byte[] key, byte[] value, long deadlineMs) {
        boolean expires = deadlineMs != KeyEntry.NO_DEADLINE;
        if (expires && deadlineMs <= execution.timeMs()) {
            execution.delete(key);
            return;
        }
        execution.put(key, StringValue.of(value), deadlineMs);
        execution.notify(NotifyFlags.STRING, "set", key);
        if (expires) {
            execution.notify(NotifyFlags.GENERIC, "expire", key);
        }
    }

    private static Reply get(Execution execution, Arguments args) {
        return Reply.bulk(read(execution, args.key()));
    }

    private static Reply getMany(Execution execution, Arguments args) {
        return Replies.array(
                args.from(1),
                key -> {
                    KeyEntry entry = execution.entry(key);
                    return entry != null && entry.value() instanceof StringValue value
                            ? Reply.bulk(content(execution, value))
                            : Reply.NULL;
                });
    }

    private static Reply getAndDelete(Execution execution, Arguments args) {
        Reply old = get(execution, args);
        execution.delete(args.key());
        return old;
    }

    private static Reply getAndSet(Execution execution, Arguments args) {
        Reply old = get(execution, args);
        write(execution, args.key(), args.bytes(2), KeyEntry.NO_DEADLINE);
        return old;
    }

    private static Reply getAndExpire(Execution execution, Arguments args) {
        Options options = Options.parse(args, false);
        StringValue value = execution.find(args.key(), StringValue.class);
        if (value == null) {
            return Reply.NULL;
        }
        if (options.expiry.equals("PERSIST")) {
            ExpiryCommands.persist(execution, args.key());
        } else if (!options.expiry.isEmpty()) {
            ExpiryCommands.setDeadline(
                    execution, args.key(), value, options.deadlineMs(args, execution.timeMs()));
        }
        return Reply.bulk(content(execution, value));
    }

    private static Reply set(Execution execution, Arguments args) {
        Options options = Options.parse(args, true);
        long deadlineMs = options.deadlineMs(args, execution.timeMs());
        Reply old = options.returnsOld ? get(execution, args) : Reply.NULL;
        if (!options.condition.isEmpty()
                && options.condition.equals("NX") != (execution.entry(args.key()) == null)) {
            return old;
        }
        if (options.expiry.equals("KEEPTTL")) {
            execution.update(args.key(), StringValue.of(args.bytes(2)), "set");
        } else {
            write(execution, args.key(), args.bytes(2), deadlineMs);
        }
        return options.returnsOld ? old : Reply.OK;
    }

    private static CommandHandler setExpiring(ExpiryUnit unit) {
        return (execution, args) -> {
            write(
                    execution,
                    args.key(),
                    args.bytes(3),
                    unit.deadlineMs(args, 2, 1, execution.timeMs()));
            return Reply.OK;
        };
    }

    private static Reply setMany(Execution execution, Arguments args) {
        args.requireArity(args.count() % 2 == 1);
        for (int i = 1; args.has(i); i += 2) {
            write(execution, args.bytes(i), args.bytes(i + 1), KeyEntry.NO_DEADLINE);
        }
        return Reply.OK;
    }

    private static Reply setIfAbsent(Execution execution, Arguments args) {
        args.requireArity(args.count() % 2 == 1);
        for (int i = 1; args.has(i); i += 2) {
            if (execution.entry(args.bytes(i)) != null) {
                return Reply.ZERO;
            }
        }
        setMany(execution, args);
        return Reply.ONE;
    }

    private static CommandHandler increment(int sign) {
        return (execution, args) -> {
            long amount = args.has(2) ? args.integer(2) : 1;
            if (sign < 0 && amount == Long.MIN_VALUE) {
                throw CommandException.of("decrement would overflow");
            }
            StringValue old = execution.find(args.key(), StringValue.class);
            long sum =
                    Counters.add(
                            old == null ? null : old.chunk(0),
                            sign * amount,
                            Arguments.NOT_AN_INTEGER);
            execution.update(
                    args.key(), StringValue.of(Bytes.latin1(Long.toString(sum))), "incrby");
            return Reply.of(sum);
        };
    }

    private static Reply incrementFloat(Execution execution, Arguments args) {
        Budget budget = execution.budget();
        byte[] sum =
                Counters.add(
                        Counters.parse(budget, read(execution, args.key()), Arguments.NOT_A_FLOAT),
                        Counters.parse(budget, args.bytes(2), Arguments.NOT_A_FLOAT));
        execution.update(args.key(), StringValue.of(sum), "incrbyfloat");
        return Reply.bulk(sum);
    }

    private static Reply append(Execution execution, Arguments args) {
        StringValue old = execution.get(args.key(), StringValue.EMPTY);
        StringValue value = overwrite(execution, old, old.size(), args.bytes(2));
        execution.update(args.key(), value, "append");
        return Reply.of(value.size());
    }

    private static Reply setRange(Execution execution, Arguments args) {
        long position = args.integer(2);
        if (position < 0) {
            throw CommandException.of("offset is out of range");
        }
        StringValue value = execution.get(args.key(), StringValue.EMPTY);
        if (args.bytes(3).length > 0) {
            value = overwrite(execution, value, position, args.bytes(3));
            execution.update(args.key(), value, "setrange");
        }
        return Reply.of(value.size());
    }

    private static Reply getRange(Execution execution, Arguments args) {
        long start = args.integer(2);
        long end = args.integer(3);
        StringValue value = execution.get(args.key(), StringValue.EMPTY);
        // Unlike in a list, an end before the first byte selects that byte.
        IndexRange range =
                start < 0 && start > end
                        ? IndexRange.EMPTY
                        : IndexRange.of(start, Math.max(end, -value.size()), value.size());
        Execution.requireReplyFits(range.size());
        execution.budget().chargeCopy(range.size());
        return Reply.bulk(value.read(range.from(), range.size()));
    }
}
