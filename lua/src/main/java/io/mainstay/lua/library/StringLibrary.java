package io.mainstay.lua.library;

import io.mainstay.lua.compiler.LuaNumberParser;
import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaBudget;
import io.mainstay.lua.runtime.LuaFunction;
import io.mainstay.lua.runtime.LuaOperators;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;
import io.mainstay.lua.runtime.NativeFunction;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// The `string` table, in the C locale.
final class StringLibrary {

    private static final String PATTERN_SYNTAX = "^$*+?.([%-";

    private StringLibrary() {}

    static LuaTable create() {
        return new LuaTable()
                .define("byte", StringLibrary::toCodes)
                .define("char", StringLibrary::fromCodes)
                .define("find", args -> search(args, true))
                .define("format", LuaStringFormatter::format)
                .define("gfind", StringLibrary::matchAll)
                .define("gmatch", StringLibrary::matchAll)
                .define("gsub", StringLibrary::replaceAll)
                .define("len", args -> (double) args.string(1).length())
                .define("lower", args -> changeCase(args, 'A', 'a'))
                .define("match", args -> search(args, false))
                .define("rep", StringLibrary::repeat)
                .define("reverse", args -> copy(args).reverse().toString())
                .define("sub", StringLibrary::substring)
                .define("upper", args -> changeCase(args, 'a', 'A'));
    }

    /// Resolves a position from 1, which counts from the end if it is negative.
    private static long absolute(long position, String string) {
        return position < 0 ? Math.max(0, position + string.length() + 1) : position;
    }

    private static int startIndex(long position, String string) {
        return Math.clamp(absolute(position, string) - 1, 0, string.length());
    }

    private static Object substring(LuaArguments args) {
        String string = args.string(1);
        int start = startIndex(args.longValue(2), string);
        return args.lua()
                .substring(
                        string,
                        start,
                        Math.clamp(
                                absolute(args.longValue(3, -1), string), start, string.length()));
    }

    private static Object toCodes(LuaArguments args) {
        String string = args.string(1);
        long first = args.longValue(2, 1);
        int start = startIndex(first, string);
        int count =
                Math.clamp(absolute(args.longValue(3, first), string), start, string.length())
                        - start;
        if (count + args.count() > LuaArguments.MAX_RESULTS) {
            throw args.lua().error("stack overflow (string slice too long)");
        }
        Object[] codes = new Object[count];
        Arrays.setAll(codes, i -> (double) string.charAt(start + i));
        return codes;
    }

    private static Object fromCodes(LuaArguments args) {
        LuaStringBuilder result = new LuaStringBuilder(args.budget());
        for (int n = 1; n <= args.count(); n++) {
            int code = args.intValue(n);
            args.check(code >= 0 && code <= 255, n, "invalid value");
            result.add(code);
        }
        return result.build();
    }

    private static StringBuilder copy(LuaArguments args) {
        String string = args.string(1);
        args.budget().scan(string.length());
        args.budget().allocateString(2L * string.length());
        return new StringBuilder(string);
    }

    private static Object changeCase(LuaArguments args, char from, char to) {
        StringBuilder text = copy(args);
        for (int i = 0; i < text.length(); i++) {
            int letter = text.charAt(i) - from;
            if (letter >= 0 && letter < 26) {
                text.setCharAt(i, (char) (to + letter));
            }
        }
        return text.toString();
    }

    private static Object repeat(LuaArguments args) {
        String string = args.string(1);
        int count = Math.max(0, args.intValue(2));
        args.budget().allocateString((long) count * string.length());
        return string.repeat(count);
    }

    private static @Nullable Object search(LuaArguments args, boolean withPositions) {
        String subject = args.string(1);
        String pattern = args.string(2);
        int from = startIndex(args.longValue(3, 1), subject);
        args.budget().step(pattern.length());
        if (withPositions
                && (LuaValues.isTrue(args.get(4))
                        || LuaValues.beforeZero(pattern)
                                .chars()
                                .allMatch(c -> PATTERN_SYNTAX.indexOf(c) < 0))) {
            return searchPlain(args.budget(), subject, pattern, from);
        }
        LuaPatternMatcher matcher = new LuaPatternMatcher(args.lua(), subject, pattern, true);
        if (!matcher.find(from)) {
            return null;
        }
        if (!withPositions) {
            return matcher.captures();
        }
        List<Object> results =
                new ArrayList<>(List.of(matcher.start() + 1.0, (double) matcher.end()));
        if (matcher.hasCaptures()) {
            Collections.addAll(results, matcher.captures());
        }
        return results.toArray();
    }

    /// `String.indexOf` would take quadratic time without charging for it.
    private static @Nullable Object searchPlain(
            LuaBudget budget, String subject, String wanted, int from) {
        for (int start = from; start + wanted.length() <= subject.length(); start++) {
            int equal = 0;
            while (equal < wanted.length()
                    && subject.charAt(start + equal) == wanted.charAt(equal)) {
                equal++;
            }
            budget.scan(equal);
            if (equal == wanted.length()) {
                return LuaValues.of(start + 1.0, (double) (start + equal));
            }
        }
        return null;
    }

    private static Object matchAll(LuaArguments args) {
        String subject = args.string(1);
        String pattern = args.string(2);
        args.budget().allocate(2 * LuaBudget.OBJECT_BYTES);
        int[] from = {0};
        return new NativeFunction(
                call -> {
                    LuaPatternMatcher matcher =
                            new LuaPatternMatcher(call.lua(), subject, pattern, false);
                    if (!matcher.find(from[0])) {
                        return LuaValues.NONE;
                    }
                    from[0] = matcher.nextStart();
                    return matcher.captures();
                },
                subject,
                pattern);
    }

    private static Object replaceAll(LuaArguments args) {
        String subject = args.string(1);
        LuaPatternMatcher matcher =
                new LuaPatternMatcher(args.lua(), subject, args.string(2), true);
        int max =
                Math.min(
                        args.intValue(4, Integer.MAX_VALUE),
                        matcher.isAnchored() ? 1 : Integer.MAX_VALUE);
        Object replacement = args.get(3);
        String template = args.lua().toText(replacement);
        args.check(
                template != null
                        || replacement instanceof LuaTable
                        || replacement instanceof LuaFunction,
                3,
                "string/function/table expected");
        LuaStringBuilder result = new LuaStringBuilder(args.budget());
        int count = 0;
        int copied = 0;
        for (int from = 0; count < max && matcher.find(from); from = matcher.nextStart()) {
            result.add(subject.substring(copied, matcher.start()));
            if (template == null) {
                result.add(lookUp(args.lua(), replacement, matcher));
            } else {
                expand(template, matcher, result);
            }
            copied = matcher.end();
            count++;
        }
        return LuaValues.of(result.add(subject.substring(copied)).build(), (double) count);
    }

    private static String lookUp(
            LuaState lua, @Nullable Object replacement, LuaPatternMatcher matcher) {
        Object value =
                replacement instanceof LuaTable
                        ? LuaOperators.index(lua, replacement, matcher.capture(0))
                        : lua.callForValue(replacement, matcher.captures());
        String text = LuaValues.isTrue(value) ? lua.toText(value) : matcher.matched();
        if (text == null) {
            throw lua.error("invalid replacement value (a " + LuaValues.typeName(value) + ")");
        }
        return text;
    }

    private static void expand(
            String template, LuaPatternMatcher matcher, LuaStringBuilder result) {
        for (int i = 0; i < template.length(); i++) {
            boolean escaped = template.charAt(i) == '%';
            i += escaped ? 1 : 0;
            char c = i < template.length() ? template.charAt(i) : 0;
            if (!escaped || !LuaNumberParser.isDigit(c)) {
                result.add(c);
            } else {
                Object capture = c == '0' ? matcher.matched() : matcher.capture(c - '1');
                result.add(
                        capture instanceof Double position
                                ? Integer.toString(position.intValue())
                                : (String) capture);
            }
        }
    }
}
