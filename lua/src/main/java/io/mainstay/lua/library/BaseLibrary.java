package io.mainstay.lua.library;

import io.mainstay.lua.compiler.LuaCompiler;
import io.mainstay.lua.compiler.LuaNumberParser;
import io.mainstay.lua.compiler.LuaPrototype;
import io.mainstay.lua.compiler.LuaSyntaxException;
import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaException;
import io.mainstay.lua.runtime.LuaFunction;
import io.mainstay.lua.runtime.LuaOperators;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;
import io.mainstay.lua.runtime.NativeFunction;

import org.jspecify.annotations.Nullable;

/// The global functions.
final class BaseLibrary {

    private static final int STEPS_PER_SOURCE_BYTE = 32;
    private static final int MAX_CHUNK_NAME = 43;
    private static final NativeFunction NEXT = new NativeFunction(BaseLibrary::next);
    private static final NativeFunction NEXT_ITEM = new NativeFunction(BaseLibrary::nextItem);

    private BaseLibrary() {}

    static LuaTable create() {
        return new LuaTable()
                .put("_VERSION", "Lua 5.1")
                .define("assert", BaseLibrary::assertTrue)
                .define("collectgarbage", BaseLibrary::collectGarbage)
                .define("error", BaseLibrary::error)
                .define("gcinfo", args -> Math.floor(args.budget().usedBytes() / 1024.0))
                .define("getmetatable", BaseLibrary::getMetatable)
                .define("ipairs", args -> LuaValues.of(NEXT_ITEM, args.table(1), 0.0))
                .define("load", BaseLibrary::load)
                .define(
                        "loadstring",
                        args -> compile(args.lua(), args.string(1), args.string(2, args.string(1))))
                .define("next", BaseLibrary::next)
                .define("pairs", args -> LuaValues.of(NEXT, args.table(1), null))
                .define("pcall", BaseLibrary::pcall)
                .define(
                        "rawequal",
                        args -> LuaOperators.isRawEqual(args.lua(), args.any(1), args.any(2)))
                .define("rawget", BaseLibrary::rawGet)
                .define("rawset", BaseLibrary::rawSet)
                .define("select", BaseLibrary::select)
                .define("setmetatable", BaseLibrary::setMetatable)
                .define("tonumber", BaseLibrary::toNumber)
                .define("tostring", BaseLibrary::toText)
                .define("type", args -> LuaValues.typeName(args.any(1)))
                .define("unpack", BaseLibrary::unpack)
                .define("xpcall", BaseLibrary::xpcall);
    }

    private static Object assertTrue(LuaArguments args) {
        if (!LuaValues.isTrue(args.any(1))) {
            throw args.lua().error(args.string(2, "assertion failed!"));
        }
        return args.from(1);
    }

    private static Object collectGarbage(LuaArguments args) {
        String option = args.string(1, "collect");
        return switch (option) {
            case "count" -> args.budget().usedBytes() / 1024.0;
            case "step" -> true;
            case "collect", "stop", "restart" -> 0.0;
            case "setpause", "setstepmul" -> 200.0;
            default -> throw args.invalid(1, "invalid option '" + option + "'");
        };
    }

    private static Object error(LuaArguments args) {
        int level = args.intValue(2, 1);
        throw level > 0 && LuaValues.isStringLike(args.get(1))
                ? args.lua().error(level, args.string(1))
                : new LuaException(args.get(1));
    }

    /// As in Redis, an error table with the field `err` becomes its message.
    private static Object pcall(LuaArguments args) {
        LuaState lua = args.lua();
        Object function = args.any(1);
        @Nullable Object[] outcome = lua.protect(() -> lua.call(function, args.from(2)));
        if (!LuaValues.isTrue(outcome[0]) && outcome[1] instanceof LuaTable error) {
            Object message = error.get("err");
            return LuaValues.isStringLike(message)
                    ? LuaValues.of(false, message)
                    : LuaValues.of(false, error, message);
        }
        return outcome;
    }

    private static Object xpcall(LuaArguments args) {
        LuaState lua = args.lua();
        Object handler = args.any(2);
        @Nullable Object[] outcome = lua.protect(() -> lua.call(args.get(1)));
        if (LuaValues.isTrue(outcome[0])) {
            return outcome;
        }
        @Nullable Object[] handled =
                lua.protect(() -> LuaValues.of(lua.callForValue(handler, outcome[1])));
        return LuaValues.of(
                false, LuaValues.isTrue(handled[0]) ? handled[1] : "error in error handling");
    }

    private static @Nullable Object getMetatable(LuaArguments args) {
        Object shown = args.lua().metamethod(args.any(1), "__metatable");
        return shown == null ? args.lua().metatable(args.get(1)) : shown;
    }

    private static Object setMetatable(LuaArguments args) {
        LuaTable table = args.table(1);
        args.check(
                args.count() >= 2 && (args.get(2) == null || args.get(2) instanceof LuaTable),
                2,
                "nil or table expected");
        if (args.lua().metamethod(table, "__metatable") != null) {
            throw args.lua().error("cannot change a protected metatable");
        }
        args.lua().checkWritable(table);
        table.setMetatable((LuaTable) args.get(2));
        return table;
    }

    private static @Nullable Object next(LuaArguments args) {
        LuaTable table = args.table(1);
        args.budget().compare(args.get(2));
        int position = table.positionOf(args.get(2));
        if (position < 0 && args.get(2) != null) {
            throw args.lua().runtimeError("invalid key to 'next'");
        }
        while (++position < table.positions()) {
            args.budget().step(1);
            if (table.valueAt(position) != null) {
                return LuaValues.of(table.keyAt(position), table.valueAt(position));
            }
        }
        return null;
    }

    private static Object nextItem(LuaArguments args) {
        int index = args.intValue(2) + 1;
        Object value = args.table(1).item(index);
        return value == null ? LuaValues.NONE : LuaValues.of((double) index, value);
    }

    private static @Nullable Object rawGet(LuaArguments args) {
        args.budget().compare(args.get(2));
        return args.table(1).get(args.any(2));
    }

    private static Object rawSet(LuaArguments args) {
        args.lua().rawSet(args.table(1), args.any(2), args.any(3));
        return args.table(1);
    }

    private static Object select(LuaArguments args) {
        if (args.get(1) instanceof String text && text.startsWith("#")) {
            return args.count() - 1.0;
        }
        int index = args.intValue(1);
        int first = index < 0 ? args.count() + index : Math.min(index, args.count());
        args.check(first >= 1, 1, "index out of range");
        return args.from(first + 1);
    }

    private static @Nullable Object toNumber(LuaArguments args) {
        int base = args.intValue(2, 10);
        if (base == 10) {
            return args.lua().toNumber(args.any(1));
        }
        String text = args.string(1);
        args.check(base >= 2 && base <= 36, 2, "base out of range");
        args.budget().step(text.length());
        return parseUnsigned(LuaNumberParser.trim(text), base);
    }

    /// Parses as C's `strtoul` does: a negative number wraps around, and a large one saturates.
    private static @Nullable Double parseUnsigned(String text, int base) {
        boolean negative = text.startsWith("-");
        int start = negative || text.startsWith("+") ? 1 : 0;
        start += base == 16 && text.regionMatches(true, start, "0x", 0, 2) ? 2 : 0;
        if (start == text.length()) {
            return null;
        }
        long value = 0;
        boolean overflow = false;
        for (int i = start; i < text.length(); i++) {
            int digit = Character.digit(text.charAt(i), base);
            if (digit < 0) {
                return null;
            }
            overflow |= Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, base)) > 0;
            value = value * base + digit;
        }
        return overflow ? 0x1p64 : LuaValues.fromUnsignedLong(negative ? -value : value);
    }

    private static @Nullable Object toText(LuaArguments args) {
        Object handler = args.lua().metamethod(args.any(1), "__tostring");
        return handler == null
                ? args.lua().describe(args.get(1))
                : args.lua().callForValue(handler, args.get(1));
    }

    private static Object unpack(LuaArguments args) {
        LuaTable table = args.table(1);
        int first = args.intValue(2, 1);
        long count = Math.max(0, args.intValue(3, table.length()) + 1L - first);
        if (count + args.count() > LuaArguments.MAX_RESULTS) {
            throw args.lua().error("too many results to unpack");
        }
        @Nullable Object[] values = new Object[(int) count];
        for (int i = 0; i < count; i++) {
            values[i] = table.item(first + i);
        }
        return values;
    }

    private static Object load(LuaArguments args) {
        LuaFunction reader = args.function(1);
        LuaStringBuilder source = new LuaStringBuilder(args.budget());
        while (true) {
            Object piece = args.lua().callForValue(reader);
            String text = piece == null ? "" : args.lua().toText(piece);
            if (text == null) {
                return LuaValues.of(null, "reader function must return a string");
            }
            if (text.isEmpty()) {
                return compile(args.lua(), source.build(), args.string(2, "=(load)"));
            }
            source.add(text);
        }
    }

    private static Object compile(LuaState lua, String source, String name) {
        lua.budget().step(STEPS_PER_SOURCE_BYTE * (source.length() + 8L));
        try {
            LuaPrototype chunk = LuaCompiler.compile(source, chunkName(name));
            lua.budget().retain(chunk.bytes());
            return lua.load(chunk);
        } catch (LuaSyntaxException e) {
            lua.budget().unwind(1_000);
            lua.budget().allocateString(source.length());
            return LuaValues.of(null, e.getMessage());
        }
    }

    private static String chunkName(String name) {
        String shown =
                name.substring(0, Math.min(name.length(), MAX_CHUNK_NAME))
                        .lines()
                        .findFirst()
                        .orElse("");
        if (name.startsWith("=") || name.startsWith("@")) {
            return shown.substring(1);
        }
        return "[string \"" + shown + (shown.length() < name.length() ? "..." : "") + "\"]";
    }
}
