package io.mainstay.cli.messaging;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import java.util.LinkedHashMap;
import java.util.Map;

/// Parses the value of a `KEY=VALUE` argument as a boolean, an integer or a string. Double quotes
/// force a string.
final class ArgumentValueParser {

    private ArgumentValueParser() {}

    static Map<String, Object> parse(Map<String, String> texts) {
        Map<String, Object> values = new LinkedHashMap<>();
        texts.forEach((name, text) -> values.put(name, parse(text)));
        return values;
    }

    static Object parse(String text) {
        if (text.equals("true") || text.equals("false")) {
            return Boolean.valueOf(text);
        }
        if (text.matches("-?[0-9]{1,18}")) {
            return Long.valueOf(text);
        }
        if (text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"")) {
            Object parsed = CliJson.parse(text);
            if (parsed instanceof String quoted) {
                return quoted;
            }
            throw new CliException(ExitCode.USAGE, text + " is not a valid quoted string");
        }
        return text;
    }
}
