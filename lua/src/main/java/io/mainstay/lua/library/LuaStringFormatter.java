package io.mainstay.lua.library;

import io.mainstay.lua.compiler.LuaNumberParser;
import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaNumberFormat;
import io.mainstay.lua.runtime.LuaValues;

import java.util.Locale;

/// `string.format`, with the conversions of C's `printf`.
final class LuaStringFormatter {

    private static final String FLAGS = "-+ #0";

    /// The reference implementation passes shorter strings to C, which cuts them at a zero byte.
    private static final int MIN_UNCUT_LENGTH = 100;

    private final LuaArguments args;
    private final String template;
    private final LuaStringBuilder result;
    private int position;

    // The current specification.
    private String flags = "";
    private int width;
    private int precision;

    private LuaStringFormatter(LuaArguments args) {
        this.args = args;
        template = args.string(1);
        result = new LuaStringBuilder(args.budget());
    }

    static Object format(LuaArguments args) {
        return new LuaStringFormatter(args).run();
    }

    private String run() {
        for (int n = 2; position < template.length(); position++) {
            if (accept('%') && peek() != '%') {
                args.check(n <= args.count(), n, "no value");
                args.budget().step(8);
                readSpecification();
                convert(peek(), n++);
            } else {
                result.add(peek());
            }
        }
        return result.build();
    }

    private void readSpecification() {
        int start = position;
        while (FLAGS.indexOf(peek()) >= 0) {
            if (++position - start > FLAGS.length()) {
                throw args.lua().error("invalid format (repeated flags)");
            }
        }
        flags = template.substring(start, position);
        width = readNumber();
        precision = accept('.') ? readNumber() : -1;
        if (LuaNumberParser.isDigit(peek())) {
            throw args.lua().error("invalid format (width or precision too long)");
        }
    }

    private int readNumber() {
        int number = 0;
        for (int i = 0; i < 2 && LuaNumberParser.isDigit(peek()); i++) {
            number = number * 10 + template.charAt(position++) - '0';
        }
        return number;
    }

    private void convert(char conversion, int n) {
        switch (conversion) {
            case 'c' ->
                    result.add(
                            LuaValues.beforeZero(
                                    pad("", Character.toString(args.intValue(n) & 0xff), false)));
            case 'd', 'i' -> {
                long value = args.longValue(n);
                result.add(
                        pad(
                                sign(value < 0),
                                digits(value < 0 ? -value : value, 10),
                                precision < 0));
            }
            case 'o', 'u', 'x' -> result.add(unsigned(conversion, args.number(n)));
            case 'X' -> result.add(unsigned('x', args.number(n)).toUpperCase(Locale.ROOT));
            case 'e', 'f', 'g' -> result.add(real(conversion, args.number(n)));
            case 'E', 'G' ->
                    result.add(
                            real(Character.toLowerCase(conversion), args.number(n))
                                    .toUpperCase(Locale.ROOT));
            case 'q' -> quote(args.string(n));
            case 's' -> {
                String string = args.string(n);
                String shown =
                        precision < 0
                                ? string
                                : string.substring(0, Math.min(precision, string.length()));
                result.add(
                        shown.length() >= MIN_UNCUT_LENGTH
                                ? shown
                                : pad("", LuaValues.beforeZero(shown), false));
            }
            default ->
                    throw args.lua()
                            .error(
                                    "invalid option '%"
                                            + (conversion == 0 ? "" : conversion)
                                            + "' to 'format'");
        }
    }

    private String unsigned(char conversion, double number) {
        long value = LuaValues.toUnsignedLong(number);
        String digits =
                digits(
                        value,
                        switch (conversion) {
                            case 'o' -> 8;
                            case 'x' -> 16;
                            default -> 10;
                        });
        String prefix = "";
        if (flags.contains("#") && conversion == 'x' && value != 0) {
            prefix = "0x";
        } else if (flags.contains("#") && conversion == 'o' && !digits.startsWith("0")) {
            prefix = "0";
        }
        return pad(prefix, digits, precision < 0);
    }

    private String digits(long value, int radix) {
        String digits = value == 0 && precision == 0 ? "" : Long.toUnsignedString(value, radix);
        return "0".repeat(Math.max(0, precision - digits.length())) + digits;
    }

    private String real(char conversion, double value) {
        String digits =
                LuaNumberFormat.format(
                        args.budget(),
                        Math.abs(value),
                        conversion,
                        precision < 0 ? 6 : precision,
                        flags.contains("#"));
        return pad(sign(Double.compare(value, 0.0) < 0), digits, Double.isFinite(value));
    }

    private String sign(boolean negative) {
        if (negative || flags.contains("+")) {
            return negative ? "-" : "+";
        }
        return flags.contains(" ") ? " " : "";
    }

    private String pad(String prefix, String text, boolean allowsZeros) {
        int missing = Math.max(0, width - prefix.length() - text.length());
        if (flags.contains("-")) {
            return prefix + text + " ".repeat(missing);
        }
        return allowsZeros && flags.contains("0")
                ? prefix + "0".repeat(missing) + text
                : " ".repeat(missing) + prefix + text;
    }

    private void quote(String string) {
        result.add('"');
        for (int i = 0; i < string.length(); i++) {
            char c = string.charAt(i);
            switch (c) {
                case '"', '\\', '\n' -> result.add('\\').add(c);
                case '\r' -> result.add("\\r");
                case 0 -> result.add("\\000");
                default -> result.add(c);
            }
        }
        result.add('"');
    }

    private char peek() {
        return position < template.length() ? template.charAt(position) : 0;
    }

    private boolean accept(char c) {
        boolean found = peek() == c;
        position += found ? 1 : 0;
        return found;
    }
}
