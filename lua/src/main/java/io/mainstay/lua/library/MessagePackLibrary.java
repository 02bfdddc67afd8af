package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaBudget;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import org.jspecify.annotations.Nullable;

/// The `cmsgpack` table and its encoder.
final class MessagePackLibrary {

    /// Deeper tables become nil, as in Redis.
    private static final int MAX_DEPTH = 16;

    private final LuaBudget budget;
    private final LuaStringBuilder out;

    private MessagePackLibrary(LuaBudget budget) {
        this.budget = budget;
        out = new LuaStringBuilder(budget);
    }

    static LuaTable create() {
        return new LuaTable()
                .define("pack", MessagePackLibrary::pack)
                .define("unpack", args -> MessagePackDecoder.unpack(args, 0, 0))
                .define(
                        "unpack_one",
                        args -> MessagePackDecoder.unpack(args, 1, args.longValue(2, 0)))
                .define(
                        "unpack_limit",
                        args ->
                                MessagePackDecoder.unpack(
                                        args, args.longValue(2), args.longValue(3, 0)));
    }

    private static Object pack(LuaArguments args) {
        args.check(args.count() > 0, 0, "MessagePack pack needs input.");
        MessagePackLibrary encoder = new MessagePackLibrary(args.budget());
        for (Object value : args.from(1)) {
            encoder.write(value, 0);
        }
        return encoder.out.build();
    }

    private void write(@Nullable Object value, int depth) {
        switch (value) {
            case Boolean flag -> out.add(flag ? 0xc3 : 0xc2);
            case Double number -> writeNumber(number);
            case String string -> {
                if (string.length() < 32) {
                    out.add(0xa0 | string.length());
                } else {
                    writeShortest(0xd9, 1, string.length());
                }
                out.add(string);
            }
            case LuaTable table when depth < MAX_DEPTH -> writeTable(table, depth + 1);
            case null, default -> out.add(0xc0);
        }
    }

    private void writeNumber(double number) {
        long whole = LuaValues.toLong(number);
        if ((double) whole == number) {
            if (whole >= -32 && whole <= 127) {
                out.add((int) whole);
            } else {
                writeShortest(whole < 0 ? 0xd0 : 0xcc, 1, whole);
            }
        } else if ((float) number == number) {
            out.add(0xca).addInteger(Float.floatToIntBits((float) number), 4, true);
        } else {
            out.add(0xcb).addInteger(Double.doubleToLongBits(number), 8, true);
        }
    }

    private void writeTable(LuaTable table, int depth) {
        LuaTableShape shape = LuaTableShape.of(budget, table);
        boolean isArray = shape.maxIndex() == shape.count();
        if (shape.count() < 16) {
            out.add((isArray ? 0x90 : 0x80) | shape.count());
        } else {
            writeShortest(isArray ? 0xdc : 0xde, 2, shape.count());
        }
        table.forEach(
                budget,
                (key, value) -> {
                    if (!isArray) {
                        write(key, depth);
                    }
                    write(value, depth);
                });
    }

    /// Writes a tag and an integer. Each following tag stands for twice as many bytes.
    private void writeShortest(int tag, int bytes, long value) {
        if (bytes == 8
                || (value < 0 ? value >> (8 * bytes - 1) == -1 : value >> (8 * bytes) == 0)) {
            out.add(tag).addInteger(value, bytes, true);
        } else {
            writeShortest(tag + 1, bytes * 2, value);
        }
    }
}
