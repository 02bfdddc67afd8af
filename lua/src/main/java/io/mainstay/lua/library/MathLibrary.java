package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaOperators;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;
import io.mainstay.lua.runtime.NativeFunction;

import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/// The `math` table. It uses `StrictMath`, whose results are the same on every processor.
final class MathLibrary {

    private static final double RADIANS_PER_DEGREE = Math.PI / 180;
    private static final int STEPS_PER_FUNCTION = 8;

    /// POSIX's `lrand48`, so that `math.randomseed` starts the same sequence as in Redis.
    static final class Generator {
        private long state;

        Generator(long seed) {
            state = seed;
        }

        double next() {
            state = (state * 0x5deece66dL + 11) & ((1L << 48) - 1);
            return (double) ((state >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
        }
    }

    private MathLibrary() {}

    static LuaTable create() {
        return new LuaTable()
                .put("pi", Math.PI)
                .put("huge", Double.POSITIVE_INFINITY)
                .define("abs", args -> Math.abs(args.number(1)))
                .define("ceil", args -> Math.ceil(args.number(1)))
                .define("floor", args -> Math.floor(args.number(1)))
                .define("deg", args -> args.number(1) / RADIANS_PER_DEGREE)
                .define("rad", args -> args.number(1) * RADIANS_PER_DEGREE)
                .define("acos", unary(StrictMath::acos))
                .define("asin", unary(StrictMath::asin))
                .define("atan", unary(StrictMath::atan))
                .define("cos", unary(StrictMath::cos))
                .define("cosh", unary(StrictMath::cosh))
                .define("exp", unary(StrictMath::exp))
                .define("log", unary(StrictMath::log))
                .define("log10", unary(StrictMath::log10))
                .define("sin", unary(StrictMath::sin))
                .define("sinh", unary(StrictMath::sinh))
                .define("sqrt", unary(StrictMath::sqrt))
                .define("tan", unary(StrictMath::tan))
                .define("tanh", unary(StrictMath::tanh))
                .define("atan2", binary(StrictMath::atan2))
                .define("fmod", binary((x, y) -> x % y))
                .define("mod", binary((x, y) -> x % y))
                .define("pow", binary(LuaOperators::power))
                .define("frexp", args -> splitExponent(args.number(1)))
                .define("ldexp", args -> StrictMath.scalb(args.number(1), args.intValue(2)))
                .define("modf", args -> splitFraction(args.number(1)))
                .define("max", args -> reduce(args, (best, x) -> x > best ? x : best))
                .define("min", args -> reduce(args, (best, x) -> x < best ? x : best))
                .define("random", MathLibrary::random)
                .define("randomseed", MathLibrary::seed);
    }

    private static NativeFunction.Body unary(DoubleUnaryOperator function) {
        return args -> {
            args.budget().step(STEPS_PER_FUNCTION);
            return function.applyAsDouble(args.number(1));
        };
    }

    private static NativeFunction.Body binary(DoubleBinaryOperator function) {
        return args -> {
            args.budget().step(STEPS_PER_FUNCTION);
            return function.applyAsDouble(args.number(1), args.number(2));
        };
    }

    private static double reduce(LuaArguments args, DoubleBinaryOperator function) {
        double result = args.number(1);
        for (int n = 2; n <= args.count(); n++) {
            result = function.applyAsDouble(result, args.number(n));
        }
        return result;
    }

    private static Object splitExponent(double x) {
        if (x == 0 || !Double.isFinite(x)) {
            return LuaValues.of(x, 0.0);
        }
        int exponent =
                1
                        + (Math.abs(x) < Double.MIN_NORMAL
                                ? Math.getExponent(x * 0x1p54) - 54
                                : Math.getExponent(x));
        return LuaValues.of(StrictMath.scalb(x, -exponent), (double) exponent);
    }

    private static Object splitFraction(double x) {
        double whole = x < 0 ? Math.ceil(x) : Math.floor(x);
        return LuaValues.of(whole, StrictMath.copySign(Double.isInfinite(x) ? 0 : x - whole, x));
    }

    private static Object random(LuaArguments args) {
        double fraction = args.lua().attachment(Generator.class).orElseThrow().next();
        if (args.count() == 0) {
            return fraction;
        }
        if (args.count() > 2) {
            throw args.lua().error("wrong number of arguments");
        }
        int low = args.count() == 1 ? 1 : args.intValue(1);
        int high = args.intValue(args.count());
        args.check(low <= high, args.count(), "interval is empty");
        return Math.floor(fraction * (high + 1.0 - low)) + low;
    }

    private static Object seed(LuaArguments args) {
        args.lua().attachment(Generator.class).orElseThrow().state =
                ((long) args.intValue(1) << 16) | 0x330e;
        return LuaValues.NONE;
    }
}
