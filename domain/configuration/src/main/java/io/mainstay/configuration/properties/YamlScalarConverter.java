package io.mainstay.configuration.properties;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.List;
import java.util.regex.Pattern;

/// Converts unquoted scalars by the rules of YAML 1.1, which Spring Boot follows: `on` is `true`,
/// `010` is 8, `1.50` is 1.5, `~` is empty.
final class YamlScalarConverter {

    private static final int MAX_NUMBER_CHARS = 100;

    private static final Pattern NULL = Pattern.compile("~|null|Null|NULL");
    private static final Pattern TRUE = Pattern.compile("yes|Yes|YES|true|True|TRUE|on|On|ON");
    private static final Pattern FALSE = Pattern.compile("no|No|NO|false|False|FALSE|off|Off|OFF");
    private static final Pattern INTEGER =
            Pattern.compile(
                    "[-+]?(0b_*[01][01_]*|0_*[0-7][0-7_]*|0|[1-9][0-9_]*(:[0-5]?[0-9])*"
                            + "|0x_*[0-9a-fA-F][0-9a-fA-F_]*)");
    private static final Pattern FLOAT =
            Pattern.compile(
                    "[-+]?(([0-9][0-9_]*\\.[0-9_]*|\\._*[0-9][0-9_]*)([eE][-+]?[0-9]+)?"
                            + "|[0-9][0-9_]*[eE][-+]?[0-9]+)");

    private static final Pattern BASE_60_FLOAT =
            Pattern.compile("[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+\\.[0-9_]*");
    private static final Pattern INFINITY = Pattern.compile("[-+]?\\.(inf|Inf|INF)");
    private static final Pattern NOT_A_NUMBER = Pattern.compile("\\.(nan|NaN|NAN)");

    private YamlScalarConverter() {}

    /// Converts a scalar with an explicit tag. Returns `null` if the tag is unknown or does not fit.
    static @Nullable Object convert(String text, String tag) {
        return switch (tag) {
            case "tag:yaml.org,2002:str" -> text;
            case "tag:yaml.org,2002:null" -> "";
            case "tag:yaml.org,2002:bool" -> convert(text) instanceof Boolean value ? value : null;
            case "tag:yaml.org,2002:int" ->
                    convert(text) instanceof BigInteger value ? value : null;
            case "tag:yaml.org,2002:float" ->
                    convert(text.matches("[-+]?[0-9]+") ? text + ".0" : text)
                                    instanceof Double value
                            ? value
                            : null;
            default -> null;
        };
    }

    /// Returns a string, `Boolean`, `BigInteger` or `Double`.
    static Object convert(String plain) {
        if (plain.length() > MAX_NUMBER_CHARS) {
            return plain;
        }
        if (NULL.matcher(plain).matches()) {
            return "";
        }
        if (TRUE.matcher(plain).matches()) {
            return true;
        }
        if (FALSE.matcher(plain).matches()) {
            return false;
        }
        if (INTEGER.matcher(plain).matches()) {
            BigInteger magnitude = magnitude(plain.replaceAll("[-+_]", ""));
            return plain.startsWith("-") ? magnitude.negate() : magnitude;
        }
        if (FLOAT.matcher(plain).matches()) {
            return Double.parseDouble(plain.replace("_", ""));
        }
        int sign = plain.startsWith("-") ? -1 : 1;
        if (BASE_60_FLOAT.matcher(plain).matches()) {
            double sum = 0;
            double unit = 1;
            for (String part : List.of(plain.replaceAll("[-+_]", "").split(":", -1)).reversed()) {
                sum += Double.parseDouble(part) * unit;
                unit *= 60;
            }
            return sign * sum;
        }
        if (INFINITY.matcher(plain).matches()) {
            return sign * Double.POSITIVE_INFINITY;
        }
        return NOT_A_NUMBER.matcher(plain).matches() ? Double.NaN : plain;
    }

    private static BigInteger magnitude(String digits) {
        if (digits.startsWith("0x")) {
            return new BigInteger(digits.substring(2), 16);
        }
        if (digits.startsWith("0b")) {
            return new BigInteger(digits.substring(2), 2);
        }
        if (digits.startsWith("0")) {
            return new BigInteger(digits, 8);
        }
        BigInteger sum = BigInteger.ZERO;
        for (String part : digits.split(":", -1)) {
            sum = sum.multiply(BigInteger.valueOf(60)).add(new BigInteger(part));
        }
        return sum;
    }
}
