package io.mainstay.lua.runtime;

import org.jspecify.annotations.Nullable;

/// Operations on values that need no running script.
public final class LuaValues {

    /// `cjson.null`.
    public static final Object JSON_NULL = new Object();

    /// The result of a function that returns nothing.
    public static final @Nullable Object[] NONE = {};

    private LuaValues() {}

    /// Returns the result of a function that returns several values.
    public static @Nullable Object[] of(@Nullable Object... values) {
        return values;
    }

    public static boolean isTrue(@Nullable Object value) {
        return value instanceof Boolean flag ? flag : value != null;
    }

    /// Whether a value is a string or converts to one.
    public static boolean isStringLike(@Nullable Object value) {
        return value instanceof String || value instanceof Double;
    }

    /// Truncates a number as C does on x86-64, where all values out of range become the minimum.
    public static long toLong(double number) {
        return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
    }

    /// Truncates a number to the bits of an unsigned long, as C does on x86-64.
    public static long toUnsignedLong(double number) {
        return number >= 0x1p63 ? toLong(number - 0x1p63) ^ Long.MIN_VALUE : toLong(number);
    }

    public static double fromUnsignedLong(long bits) {
        return bits >= 0 ? (double) bits : 2.0 * (double) ((bits >>> 1) | (bits & 1));
    }

    /// Returns the part of a string that C code sees: the bytes before the first zero.
    public static String beforeZero(String string) {
        int zero = string.indexOf(0);
        return zero < 0 ? string : string.substring(0, zero);
    }

    public static String typeName(@Nullable Object value) {
        return switch (value) {
            case null -> "nil";
            case String _ -> "string";
            case Double _ -> "number";
            case LuaTable _ -> "table";
            case Boolean _ -> "boolean";
            case LuaFunction _ -> "function";
            case LuaThread _ -> "thread";
            default -> "userdata";
        };
    }
}
