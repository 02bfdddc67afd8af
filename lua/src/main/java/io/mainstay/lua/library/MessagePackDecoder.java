package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaException;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// Decodes MessagePack. As in Redis, the binary and extension types are rejected.
final class MessagePackDecoder {

    private static final int MAX_DEPTH = 200;

    private final LuaState lua;
    private final String data;
    private int position;
    private int depth;

    private MessagePackDecoder(LuaState lua, String data, int position) {
        this.lua = lua;
        this.data = data;
        this.position = position;
    }

    /// Returns all values if `limit` and `offset` are zero. Otherwise returns the next offset, or -1
    /// at the end, and up to `limit` values.
    static Object unpack(LuaArguments args, long limit, long offset) {
        String data = args.string(1);
        if (offset < 0 || limit < 0) {
            throw args.lua()
                    .error(
                            "Invalid request to unpack with offset of "
                                    + offset
                                    + " and limit of "
                                    + limit
                                    + ".");
        }
        if (offset > data.length()) {
            throw args.lua()
                    .error(
                            "Start offset "
                                    + offset
                                    + " greater than input length "
                                    + data.length()
                                    + ".");
        }
        boolean all = limit == 0 && offset == 0;
        MessagePackDecoder decoder = new MessagePackDecoder(args.lua(), data, (int) offset);
        List<@Nullable Object> values = new ArrayList<>();
        while (decoder.position < data.length() && (all || values.size() < limit)) {
            if (values.size() >= LuaArguments.MAX_RESULTS) {
                throw decoder.error(
                        "stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
            }
            values.add(decoder.read());
        }
        if (!all) {
            values.addFirst(decoder.position == data.length() ? -1.0 : decoder.position);
        }
        return values.toArray();
    }

    private @Nullable Object read() {
        lua.budget().step(2);
        int tag = (int) unsigned(1);
        if (tag < 0x80 || tag >= 0xe0) {
            return (double) (byte) tag;
        }
        if (tag < 0xc0) {
            return tag < 0xa0 ? table(tag & 0xf, tag >= 0x90) : string(tag & 0x1f);
        }
        return switch (tag) {
            case 0xc0 -> null;
            case 0xc2, 0xc3 -> tag == 0xc3;
            case 0xca -> (double) Float.intBitsToFloat((int) unsigned(4));
            case 0xcb -> Double.longBitsToDouble(unsigned(8));
            case 0xcc, 0xcd, 0xce, 0xcf -> (double) unsigned(1 << (tag - 0xcc));
            case 0xd0 -> (double) (byte) unsigned(1);
            case 0xd1 -> (double) (short) unsigned(2);
            case 0xd2 -> (double) (int) unsigned(4);
            case 0xd3 -> (double) unsigned(8);
            case 0xd9, 0xda, 0xdb -> string(unsigned(1 << (tag - 0xd9)));
            case 0xdc, 0xdd, 0xde, 0xdf -> table(unsigned(2 << (tag & 1)), tag < 0xde);
            default -> throw error("Bad data format in input.");
        };
    }

    private LuaTable table(long count, boolean isArray) {
        if (++depth > MAX_DEPTH) {
            throw error("stack overflow (too many nested data structures)");
        }
        LuaTable table = lua.newTable();
        for (long i = 0; i < count; i++) {
            if (isArray) {
                lua.append(table, read());
            } else {
                lua.rawSet(table, read(), read());
            }
        }
        depth--;
        return table;
    }

    private String string(long length) {
        int start = take(length);
        return lua.substring(data, start, position);
    }

    private long unsigned(int bytes) {
        return LuaStringBuilder.readInteger(data, take(bytes), bytes, true);
    }

    private int take(long bytes) {
        if (bytes > data.length() - position) {
            throw error("Missing bytes in input.");
        }
        position += (int) bytes;
        return position - (int) bytes;
    }

    private LuaException error(String message) {
        lua.budget().unwind(2 * depth);
        return lua.error(message);
    }
}
