package io.mainstay.lua.runtime;

import io.mainstay.lua.compiler.LuaOpcode;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/// Lua's operators, with their conversions and metamethods.
public final class LuaOperators {

    private static final int MAX_METATABLE_CHAIN = 100;

    private LuaOperators() {}

    /// Evaluates `object[key]`.
    public static @Nullable Object index(
            LuaState lua, @Nullable Object object, @Nullable Object key) {
        Object target = object;
        for (int hops = 0; hops < MAX_METATABLE_CHAIN; hops++) {
            lua.budget().compare(key);
            Object value = target instanceof LuaTable table ? table.get(key) : null;
            if (value != null) {
                return value;
            }
            Object handler = lua.metamethod(target, "__index");
            if (handler instanceof LuaFunction) {
                return lua.callForValue(handler, target, key);
            }
            if (handler == null) {
                if (target instanceof LuaTable) {
                    return null;
                }
                throw lua.typeError("index", target, hops == 0 ? 0 : -1);
            }
            target = handler;
        }
        throw lua.runtimeError("loop in gettable");
    }

    public static boolean isRawEqual(LuaState lua, @Nullable Object left, @Nullable Object right) {
        if (left instanceof Double x && right instanceof Double y) {
            return x.doubleValue() == y.doubleValue();
        }
        if (left instanceof String x && right instanceof String y && x.length() == y.length()) {
            lua.budget().compare(x);
        }
        return Objects.equals(left, right);
    }

    /// Evaluates `<` or `<=`. Strings compare by their bytes.
    public static boolean isLess(
            LuaState lua, @Nullable Object left, @Nullable Object right, boolean orEqual) {
        if (left instanceof Double x && right instanceof Double y) {
            return orEqual ? x <= y : x < y;
        }
        if (left instanceof String x && right instanceof String y) {
            lua.budget().compare(x.length() < y.length() ? x : y);
            return orEqual ? x.compareTo(y) <= 0 : x.compareTo(y) < 0;
        }
        Object handler = sharedHandler(lua, left, right, orEqual ? "__le" : "__lt");
        if (handler != null) {
            return LuaValues.isTrue(lua.callForValue(handler, left, right));
        }
        handler = sharedHandler(lua, left, right, "__lt");
        if (handler != null) {
            return !LuaValues.isTrue(lua.callForValue(handler, right, left));
        }
        String leftType = LuaValues.typeName(left);
        String rightType = LuaValues.typeName(right);
        throw lua.runtimeError(
                "attempt to compare "
                        + (leftType.equals(rightType)
                                ? "two " + leftType + " values"
                                : leftType + " with " + rightType));
    }

    /// C's `pow`, which differs from Java's for the bases 1 and -1.
    public static double power(double base, double exponent) {
        return base == 1 || (base == -1 && Double.isInfinite(exponent))
                ? 1
                : StrictMath.pow(base, exponent);
    }

    /// Executes `object[key] = value`.
    static void assign(
            LuaState lua, @Nullable Object object, @Nullable Object key, @Nullable Object value) {
        Object target = object;
        for (int hops = 0; hops < MAX_METATABLE_CHAIN; hops++) {
            Object handler = lua.metamethod(target, "__newindex");
            if (target instanceof LuaTable table && (handler == null || table.get(key) != null)) {
                lua.budget().allocateReachable(lua.put(table, key, value));
                return;
            }
            if (handler == null) {
                throw lua.typeError("index", target, hops == 0 ? 0 : -1);
            }
            lua.budget().compare(key);
            if (handler instanceof LuaFunction) {
                lua.call(handler, target, key, value);
                return;
            }
            target = handler;
        }
        throw lua.runtimeError("loop in settable");
    }

    static boolean compare(LuaState lua, LuaOpcode opcode, @Nullable Object x, @Nullable Object y) {
        return switch (opcode) {
            case EQUAL -> isEqual(lua, x, y);
            case NOT_EQUAL -> !isEqual(lua, x, y);
            case LESS, LESS_EQUAL -> isLess(lua, x, y, opcode == LuaOpcode.LESS_EQUAL);
            default -> isLess(lua, y, x, opcode == LuaOpcode.GREATER_EQUAL);
        };
    }

    static @Nullable Object arithmetic(
            LuaState lua, LuaOpcode opcode, @Nullable Object left, @Nullable Object right) {
        Double x = lua.toNumber(left);
        Double y = lua.toNumber(right);
        if (x == null || y == null) {
            Object handler = eitherHandler(lua, left, right, event(opcode));
            if (handler == null) {
                throw lua.typeError(
                        "perform arithmetic on", x == null ? left : right, x == null ? 0 : 1);
            }
            return lua.callForValue(handler, left, right);
        }
        return compute(lua.budget(), opcode, x, y);
    }

    static double compute(LuaBudget budget, LuaOpcode opcode, double x, double y) {
        return switch (opcode) {
            case ADD -> x + y;
            case SUBTRACT -> x - y;
            case MULTIPLY -> x * y;
            case DIVIDE -> x / y;
            case MODULO -> x - Math.floor(x / y) * y;
            case POWER -> {
                budget.step(8);
                yield power(x, y);
            }
            default -> -x;
        };
    }

    static double length(LuaState lua, @Nullable Object value) {
        if (value instanceof LuaTable table) {
            return table.length();
        }
        if (value instanceof String string) {
            return string.length();
        }
        throw lua.typeError("get length of", value, 0);
    }

    /// Replaces the top `count` values with their concatenation, working from the right.
    static void concat(LuaState lua, LuaThread thread, int count) {
        int first = thread.top - count;
        while (thread.top - first > 1) {
            int start = thread.top;
            while (start > first && LuaValues.isStringLike(thread.stack[start - 1])) {
                start--;
            }
            if (thread.top - start >= 2) {
                LuaInterpreter.replace(thread, thread.top - start, join(lua, thread, start));
                continue;
            }
            Object left = thread.stack[thread.top - 2];
            Object right = thread.stack[thread.top - 1];
            Object handler = eitherHandler(lua, left, right, "__concat");
            if (handler == null) {
                int invalid = thread.top - (LuaValues.isStringLike(left) ? 1 : 2);
                throw lua.typeError("concatenate", thread.stack[invalid], invalid - first);
            }
            LuaInterpreter.replace(thread, 2, lua.callForValue(handler, left, right));
        }
    }

    private static String join(LuaState lua, LuaThread thread, int start) {
        String[] parts = new String[thread.top - start];
        long bytes = LuaBudget.OBJECT_BYTES;
        for (int i = 0; i < parts.length; i++) {
            parts[i] = Objects.requireNonNull(lua.toText(thread.stack[start + i]));
            bytes += parts[i].length();
        }
        lua.budget().allocateReachable(bytes);
        return parts.length == 2 ? parts[0].concat(parts[1]) : String.join("", parts);
    }

    private static boolean isEqual(LuaState lua, @Nullable Object left, @Nullable Object right) {
        if (isRawEqual(lua, left, right)) {
            return true;
        }
        Object handler = left instanceof LuaTable ? sharedHandler(lua, left, right, "__eq") : null;
        return handler != null && LuaValues.isTrue(lua.callForValue(handler, left, right));
    }

    private static String event(LuaOpcode opcode) {
        return switch (opcode) {
            case ADD -> "__add";
            case SUBTRACT -> "__sub";
            case MULTIPLY -> "__mul";
            case DIVIDE -> "__div";
            case MODULO -> "__mod";
            case POWER -> "__pow";
            default -> "__unm";
        };
    }

    private static @Nullable Object eitherHandler(
            LuaState lua, @Nullable Object left, @Nullable Object right, String event) {
        Object handler = lua.metamethod(left, event);
        return handler == null ? lua.metamethod(right, event) : handler;
    }

    private static @Nullable Object sharedHandler(
            LuaState lua, @Nullable Object left, @Nullable Object right, String event) {
        Object handler = lua.metamethod(left, event);
        return isRawEqual(lua, handler, lua.metamethod(right, event)) ? handler : null;
    }
}
