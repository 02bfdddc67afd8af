package io.mainstay.lua.library;

import io.mainstay.lua.compiler.LuaNumberParser;
import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import java.util.ArrayList;
import java.util.List;

/// The `struct` table, with the sizes and byte order of x86-64. An instance walks one format.
final class StructLibrary {

    private static final int MAX_INTEGER_BYTES = 32;

    private final LuaArguments args;
    private final String format;
    private int position;
    private boolean isBigEndian;
    private int alignment = 1;

    // The current field.
    private char type;
    private int size;

    private StructLibrary(LuaArguments args) {
        this.args = args;
        args.budget().step(2L * args.string(1).length());
        format = LuaValues.beforeZero(args.string(1));
    }

    static LuaTable create() {
        return new LuaTable()
                .define("pack", args -> new StructLibrary(args).pack())
                .define("unpack", args -> new StructLibrary(args).unpack())
                .define("size", args -> new StructLibrary(args).totalSize());
    }

    private String pack() {
        LuaStringBuilder out = new LuaStringBuilder(args.budget());
        int n = 2;
        while (nextField()) {
            out.addInteger(0, padding(out.length()), false);
            switch (type) {
                case 'x' -> out.add(0);
                case 'f' ->
                        out.addInteger(
                                Float.floatToIntBits((float) args.number(n++)), size, isBigEndian);
                case 'd' ->
                        out.addInteger(
                                Double.doubleToLongBits(args.number(n++)), size, isBigEndian);
                case 's' -> out.add(args.string(n++)).add(0);
                case 'c' -> {
                    String string = args.string(n++);
                    args.check(string.length() >= size, n, "string too short");
                    out.add(size == 0 ? string : string.substring(0, size));
                }
                default ->
                        out.addInteger(
                                LuaValues.toUnsignedLong(args.number(n++)), size, isBigEndian);
            }
        }
        return out.build();
    }

    private Object[] unpack() {
        String data = args.string(2);
        long offset = args.longValue(3, 1);
        args.check(offset != 0, 3, "offset must be 1 or greater");
        long at = offset - 1;
        List<Object> values = new ArrayList<>();
        while (nextField()) {
            at += padding(at);
            if (type == 'c' && size == 0) {
                size = takeSize(values);
            }
            args.check(
                    at >= 0 && size >= 0 && at <= data.length() - size, 2, "data string too short");
            if (values.size() >= LuaArguments.MAX_RESULTS) {
                throw args.lua().error("stack overflow (too many results)");
            }
            if (type != 'x') {
                values.add(read(data, (int) at));
            }
            at += size;
        }
        values.add(at + 1.0);
        return values.toArray();
    }

    private int takeSize(List<Object> values) {
        Double previous = values.isEmpty() ? null : args.lua().toNumber(values.removeLast());
        if (previous == null) {
            throw args.lua().error("format 'c0' needs a previous size");
        }
        return previous.intValue();
    }

    private Object read(String data, int at) {
        if (type == 'c') {
            return args.lua().substring(data, at, at + size);
        }
        if (type == 's') {
            int end = data.indexOf(0, at);
            if (end < 0) {
                args.budget().compare(data);
                throw args.lua().error("unfinished string in data");
            }
            size = end + 1 - at;
            return args.lua().substring(data, at, end);
        }
        long bits = LuaStringBuilder.readInteger(data, at, size, isBigEndian);
        int unused = Math.max(0, Long.SIZE - 8 * size);
        return switch (type) {
            case 'f' -> (double) Float.intBitsToFloat((int) bits);
            case 'd' -> Double.longBitsToDouble(bits);
            case 'b', 'h', 'i', 'l' -> (double) ((bits << unused) >> unused);
            default -> LuaValues.fromUnsignedLong(bits);
        };
    }

    private double totalSize() {
        long total = 0;
        while (nextField()) {
            args.check(type != 's', 1, "option 's' has no fixed size");
            args.check(type != 'c' || size != 0, 1, "option 'c0' has no fixed size");
            total += (long) padding(total) + size;
        }
        return (double) total;
    }

    private boolean nextField() {
        while (position < format.length()) {
            type = format.charAt(position++);
            switch (type) {
                case ' ' -> {}
                case '<', '>' -> isBigEndian = type == '>';
                case '!' -> {
                    alignment = readNumber(Long.BYTES);
                    if (Integer.bitCount(alignment) != 1) {
                        throw args.lua().error("alignment " + alignment + " is not a power of 2");
                    }
                }
                default -> {
                    size = readSize();
                    return true;
                }
            }
        }
        return false;
    }

    private int readSize() {
        return switch (type) {
            case 's' -> 0;
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'f' -> 4;
            case 'l', 'L', 'T', 'd' -> 8;
            case 'c' -> readNumber(1);
            case 'i', 'I' -> {
                int bytes = readNumber(Integer.BYTES);
                if (bytes > MAX_INTEGER_BYTES) {
                    throw args.lua()
                            .error(
                                    "integral size "
                                            + bytes
                                            + " is larger than limit of "
                                            + MAX_INTEGER_BYTES);
                }
                yield bytes;
            }
            default -> throw args.invalid(1, "invalid format option '" + type + "'");
        };
    }

    private int readNumber(int fallback) {
        int start = position;
        long number = 0;
        while (position < format.length() && LuaNumberParser.isDigit(format.charAt(position))) {
            number = number * 10 + format.charAt(position++) - '0';
            if (number > Integer.MAX_VALUE) {
                throw args.lua().error("integral size overflow");
            }
        }
        return position == start ? fallback : (int) number;
    }

    private int padding(long at) {
        int unit = Math.min(size, alignment);
        return size == 0 || type == 'c' ? 0 : (int) (unit - (at & (unit - 1))) & (unit - 1);
    }
}
