package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.FAST;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.StringValue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// BITFIELD: integers of any width at any bit offset of a string.
final class BitfieldCommand {

    private static final Pattern TYPE = Pattern.compile("[iu]([1-9]|[1-5]\\d|6[0-3])|i64");

    private record Operation(
            String verb, boolean isSigned, int bits, long offset, long operand, String overflow) {

        int firstByte() {
            return (int) (offset / 8);
        }

        int byteCount() {
            return (int) ((offset % 8 + bits + 7) / 8);
        }

        long read(byte[] bytes) {
            long value = 0;
            for (int i = 0; i < bits; i++) {
                int at = (int) (offset % 8) + i;
                value = (value << 1) | ((bytes[at / 8] >> (7 - at % 8)) & 1);
            }
            return wrap(value);
        }

        void write(byte[] bytes, long value) {
            for (int i = 0; i < bits; i++) {
                int at = (int) (offset % 8) + i;
                int mask = 0x80 >> (at % 8);
                boolean isOne = ((value >> (bits - 1 - i)) & 1) != 0;
                bytes[at / 8] = (byte) (isOne ? bytes[at / 8] | mask : bytes[at / 8] & ~mask);
            }
        }

        /// Returns the field's new value, or null if it overflows under `OVERFLOW FAIL`.
        @Nullable Long apply(long old) {
            long base = verb.equals("SET") ? 0 : old;
            long sum = base + operand;
            boolean overflowsLong = ((base ^ sum) & (operand ^ sum)) < 0;
            if (overflow.equals("WRAP") || (!overflowsLong && wrap(sum) == sum)) {
                return wrap(sum);
            }
            if (overflow.equals("FAIL")) {
                return null;
            }
            long max = (1L << (isSigned ? bits - 1 : bits)) - 1;
            if (isSigned) {
                return operand > 0 ? max : ~max;
            }
            // SET takes a negative operand as a large unsigned one.
            return operand > 0 || verb.equals("SET") ? max : 0;
        }

        private long wrap(long value) {
            int unused = Long.SIZE - bits;
            return isSigned ? (value << unused) >> unused : (value << unused) >>> unused;
        }
    }

    private BitfieldCommand() {}

    static void register(CommandTable table) {
        table.add("bitfield", -2, FIRST, BitfieldCommand::run, WRITE, DENY_OOM);
        table.add("bitfield_ro", -2, FIRST, BitfieldCommand::run, FAST);
    }

    private static Reply run(Execution execution, Arguments args) {
        List<Operation> operations = parse(args);
        if (args.name().equals("bitfield_ro")
                && !operations.stream().allMatch(operation -> operation.verb.equals("GET"))) {
            throw CommandException.of("BITFIELD_RO only supports the GET subcommand");
        }
        StringValue value = execution.get(args.key(), StringValue.EMPTY);
        boolean isChanged = false;
        List<Reply> replies = new ArrayList<>();
        for (Operation operation : operations) {
            byte[] bytes = value.read(operation.firstByte(), operation.byteCount());
            long old = operation.read(bytes);
            if (operation.verb.equals("GET")) {
                replies.add(Reply.of(old));
                continue;
            }
            Long result = operation.apply(old);
            long stored = result == null ? old : result;
            replies.add(
                    result == null
                            ? Reply.NULL
                            : Reply.of(operation.verb.equals("SET") ? old : stored));
            // Even a failed operation extends the string.
            if (stored != old || operation.firstByte() + bytes.length > value.size()) {
                operation.write(bytes, stored);
                value = StringCommands.overwrite(execution, value, operation.firstByte(), bytes);
                isChanged = true;
            }
        }
        if (isChanged) {
            execution.update(args.key(), value, "setbit");
        }
        return new Reply.Array(replies);
    }

    private static List<Operation> parse(Arguments args) {
        List<Operation> operations = new ArrayList<>();
        String overflow = "WRAP";
        int at = 2;
        while (args.has(at)) {
            String verb = args.option(at);
            int length =
                    switch (verb) {
                        case "OVERFLOW" -> 2;
                        case "GET" -> 3;
                        case "SET", "INCRBY" -> 4;
                        default -> throw CommandException.syntax();
                    };
            if (at + length > args.count()) {
                throw CommandException.syntax();
            }
            if (!verb.equals("OVERFLOW")) {
                operations.add(parseOperation(args, at, overflow));
            } else if (Set.of("WRAP", "SAT", "FAIL").contains(args.option(at + 1))) {
                overflow = args.option(at + 1);
            } else {
                throw CommandException.of("Invalid OVERFLOW type specified");
            }
            at += length;
        }
        return operations;
    }

    private static Operation parseOperation(Arguments args, int at, String overflow) {
        String verb = args.option(at);
        String type = args.excerpt(at + 1);
        if (!TYPE.matcher(type).matches()) {
            throw CommandException.of(
                    "Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.");
        }
        int bits = Integer.parseInt(type.substring(1));
        String where = args.excerpt(at + 2);
        long offset =
                where.startsWith("#")
                        ? BitCommands.bitOffset(Bytes.latin1(where.substring(1)), bits)
                        : BitCommands.bitOffset(args.bytes(at + 2), 1);
        return new Operation(
                verb,
                type.startsWith("i"),
                bits,
                offset,
                verb.equals("GET") ? 0 : args.integer(at + 3),
                overflow);
    }
}
