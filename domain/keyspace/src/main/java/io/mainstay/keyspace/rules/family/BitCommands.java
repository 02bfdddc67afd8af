package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.FAST;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;

import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.StringValue;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntBinaryOperator;

/// The commands on the bits of a string. Bit 0 is the highest bit of the first byte.
final class BitCommands {

    private static final long MAX_BITS = 8L * StringCommands.MAX_STRING_BYTES;

    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    /// An inclusive range of bits.
    private record BitRange(long first, long last) {

        static BitRange of(long start, long end, boolean isInBits, StringValue value) {
            int unit = isInBits ? 1 : 8;
            long size = 8L * value.size() / unit;
            long from = Math.max(0, start < 0 ? size + start : start);
            long to = Math.min(size - 1, Math.max(0, end < 0 ? size + end : end));
            return from > to ? new BitRange(0, -1) : new BitRange(from * unit, (to + 1) * unit - 1);
        }

        /// Returns at most one chunk of bytes from `position` on, which must not be modified. Bits outside
        /// the range have the value of those in `filler`.
        byte[] read(Execution execution, StringValue value, int position, int filler) {
            int length = Math.min(StringValue.CHUNK_BYTES, endByte() - position);
            execution.budget().chargeScan(length);
            boolean isFirst = position == firstByte();
            boolean isLast = position + length == endByte();
            if (!isFirst && !isLast && position % StringValue.CHUNK_BYTES == 0) {
                return value.chunk(position / StringValue.CHUNK_BYTES);
            }
            byte[] bytes = value.read(position, length);
            if (isFirst) {
                bytes[0] = blend(bytes[0], 0xff >> (first % 8), filler);
            }
            if (isLast) {
                bytes[length - 1] = blend(bytes[length - 1], 0xff << (7 - last % 8), filler);
            }
            return bytes;
        }

        private static byte blend(byte bits, int mask, int filler) {
            return (byte) ((bits & mask) | (filler & ~mask));
        }

        int firstByte() {
            return (int) (first >> 3);
        }

        int endByte() {
            return (int) (last >> 3) + 1;
        }
    }

    private BitCommands() {}

    static void register(CommandTable table) {
        table.add("getbit", 3, FIRST, BitCommands::get, FAST);
        table.add("setbit", 4, FIRST, BitCommands::set, WRITE, DENY_OOM);
        table.add("bitcount", -2, FIRST, BitCommands::count);
        table.add("bitpos", -3, FIRST, BitCommands::position);
        table.add("bitop", -4, KeyPositions.range(2, -1, 1), BitCommands::combine, WRITE, DENY_OOM);
    }

    /// Parses a number of units, and returns it in bits.
    static long bitOffset(byte[] text, int unitBits) {
        Long units = RedisNumbers.parseLong(text);
        if (units == null || units < 0 || units > (MAX_BITS - 1) / unitBits) {
            throw CommandException.of("bit offset is not an integer or out of range");
        }
        return units * unitBits;
    }

    private static Reply get(Execution execution, Arguments args) {
        long offset = bitOffset(args.bytes(2), 1);
        byte[] bytes = execution.get(args.key(), StringValue.EMPTY).read((int) (offset / 8), 1);
        return Reply.oneIf((bytes[0] & (0x80 >> (offset % 8))) != 0);
    }

    private static Reply set(Execution execution, Arguments args) {
        long offset = bitOffset(args.bytes(2), 1);
        boolean isOne = args.option(3).equals("1");
        if (!isOne && !args.option(3).equals("0")) {
            throw CommandException.of("bit is not an integer or out of range");
        }
        StringValue value = execution.get(args.key(), StringValue.EMPTY);
        int position = (int) (offset / 8);
        int mask = 0x80 >> (offset % 8);
        byte old = value.read(position, 1)[0];
        byte[] changed = {(byte) (isOne ? old | mask : old & ~mask)};
        if (changed[0] != old || position >= value.size()) {
            execution.update(
                    args.key(),
                    StringCommands.overwrite(execution, value, position, changed),
                    "setbit");
        }
        return Reply.oneIf((old & mask) != 0);
    }

    private static Reply count(Execution execution, Arguments args) {
        args.requireAtMost(5);
        long start = args.has(2) ? args.integer(2) : 0;
        boolean isInBits = args.has(4) && args.isFirstOf(4, "BIT", "BYTE");
        long end = args.has(3) ? args.integer(3) : -1;
        StringValue value = execution.get(args.key(), StringValue.EMPTY);
        if (start < 0 && start > end) {
            return Reply.ZERO;
        }
        BitRange range = BitRange.of(start, end, isInBits, value);
        long count = 0;
        for (int at = range.firstByte(); at < range.endByte(); at += StringValue.CHUNK_BYTES) {
            count += countOnes(range.read(execution, value, at, 0));
        }
        return Reply.of(count);
    }

    private static int countOnes(byte[] bytes) {
        int count = 0;
        int wordsEnd = bytes.length & -Long.BYTES;
        for (int i = 0; i < wordsEnd; i += Long.BYTES) {
            count += Long.bitCount((long) WORDS.get(bytes, i));
        }
        for (int i = wordsEnd; i < bytes.length; i++) {
            count += Integer.bitCount(bytes[i] & 0xff);
        }
        return count;
    }

    private static Reply position(Execution execution, Arguments args) {
        long bit = args.integer(2);
        if (bit != 0 && bit != 1) {
            throw CommandException.of("The bit argument must be 1 or 0.");
        }
        args.requireAtMost(6);
        long start = args.has(3) ? args.integer(3) : 0;
        boolean isInBits = args.has(5) && args.isFirstOf(5, "BIT", "BYTE");
        long end = args.has(4) ? args.integer(4) : -1;
        StringValue value = execution.find(args.key(), StringValue.class);
        if (value == null) {
            return Reply.of(bit == 0 ? 0 : -1);
        }
        byte skipped = (byte) (bit == 0 ? 0xff : 0);
        BitRange range = BitRange.of(start, end, isInBits, value);
        for (int at = range.firstByte(); at < range.endByte(); at += StringValue.CHUNK_BYTES) {
            byte[] bytes = range.read(execution, value, at, skipped);
            // A run of one byte equals itself shifted by one.
            int i =
                    bytes[0] != skipped
                            ? 0
                            : 1
                                    + Arrays.mismatch(
                                            bytes, 0, bytes.length - 1, bytes, 1, bytes.length);
            if (bytes[i] != skipped) {
                return Reply.of(
                        8L * (at + i) + Integer.numberOfLeadingZeros((bytes[i] ^ skipped) << 24));
            }
        }
        // Without an explicit end, the string continues with zeros.
        return Reply.of(bit == 0 && !args.has(4) && range.last >= 0 ? range.last + 1 : -1);
    }

    private static Reply combine(Execution execution, Arguments args) {
        IntBinaryOperator operator =
                switch (args.option(1)) {
                    case "AND" -> (left, right) -> left & right;
                    case "OR" -> (left, right) -> left | right;
                    case "XOR" -> (left, right) -> left ^ right;
                    case "NOT" -> (_, right) -> ~right;
                    default -> throw CommandException.syntax();
                };
        if (args.option(1).equals("NOT") && args.has(4)) {
            throw CommandException.of("BITOP NOT must be called with a single source key.");
        }
        byte identity = (byte) (args.option(1).equals("AND") ? 0xff : 0);
        List<StringValue> sources =
                args.from(3).stream().map(key -> execution.get(key, StringValue.EMPTY)).toList();
        int size = sources.stream().mapToInt(StringValue::size).max().orElseThrow();
        execution.budget().chargeCopy((long) size * sources.size());
        StringValue result = StringValue.EMPTY;
        while (result.size() < size) {
            byte[] chunk = new byte[Math.min(StringValue.CHUNK_BYTES, size - result.size())];
            Arrays.fill(chunk, identity);
            for (StringValue source : sources) {
                byte[] operand = source.read(result.size(), chunk.length);
                for (int i = 0; i < chunk.length; i++) {
                    chunk[i] = (byte) operator.applyAsInt(chunk[i], operand[i]);
                }
            }
            result = result.overwrite(result.size(), chunk);
        }
        execution.store(args.bytes(2), result, "set");
        return Reply.of(size);
    }
}
