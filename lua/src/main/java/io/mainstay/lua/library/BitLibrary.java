package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaTable;

import java.util.HexFormat;
import java.util.Locale;
import java.util.function.IntBinaryOperator;

/// The `bit` table: operations on signed 32-bit integers.
final class BitLibrary {

    private BitLibrary() {}

    static LuaTable create() {
        return new LuaTable()
                .define("tobit", args -> (double) bits(args, 1))
                .define("bnot", args -> (double) ~bits(args, 1))
                .define("bswap", args -> (double) Integer.reverseBytes(bits(args, 1)))
                .define("band", args -> reduce(args, (x, y) -> x & y))
                .define("bor", args -> reduce(args, (x, y) -> x | y))
                .define("bxor", args -> reduce(args, (x, y) -> x ^ y))
                .define("lshift", args -> (double) (bits(args, 1) << bits(args, 2)))
                .define("rshift", args -> (double) (bits(args, 1) >>> bits(args, 2)))
                .define("arshift", args -> (double) (bits(args, 1) >> bits(args, 2)))
                .define("rol", args -> (double) Integer.rotateLeft(bits(args, 1), bits(args, 2)))
                .define("ror", args -> (double) Integer.rotateRight(bits(args, 1), bits(args, 2)))
                .define("tohex", BitLibrary::toHex);
    }

    /// Rounds to an integer modulo 2^32: the addition moves it into the lowest bits.
    private static int bits(LuaArguments args, int n) {
        return (int) Double.doubleToLongBits(args.number(n) + 0x1.8p52);
    }

    private static double reduce(LuaArguments args, IntBinaryOperator function) {
        int result = bits(args, 1);
        for (int n = args.count(); n > 1; n--) {
            result = function.applyAsInt(result, bits(args, n));
        }
        return result;
    }

    private static Object toHex(LuaArguments args) {
        String hex = HexFormat.of().toHexDigits(bits(args, 1));
        int digits = args.count() < 2 ? 8 : Math.clamp(bits(args, 2), -8, 8);
        return args.lua()
                .substring(
                        digits < 0 ? hex.toUpperCase(Locale.ROOT) : hex, 8 - Math.abs(digits), 8);
    }
}
