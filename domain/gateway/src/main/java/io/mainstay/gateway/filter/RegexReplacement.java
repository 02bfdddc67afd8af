package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A regular expression and its replacement. The replacement may contain `$1`, `${name}`, or
/// `$\{name}` as written in Spring's YAML, where `${name}` is a placeholder.
record RegexReplacement(Pattern pattern, String text) {

    private static final Pattern REFERENCE =
            Pattern.compile("\\\\.|\\$(?:(\\d)|\\{([^}]*)}|(.?))", Pattern.DOTALL);

    static RegexReplacement of(String label, Pattern pattern, String configured)
            throws BadClauseException {
        String text = configured.replace("$\\", "$");
        int groups = pattern.matcher("").groupCount();
        Matcher references = REFERENCE.matcher(text);
        while (references.find()) {
            if (references.group().startsWith("\\")) {
                continue;
            }
            boolean valid =
                    references.group(1) != null
                            ? Integer.parseInt(references.group(1)) <= groups
                            : references.group(2) != null
                                    && pattern.namedGroups().containsKey(references.group(2));
            if (!valid) {
                throw new BadClauseException(
                        "%s has the replacement '%s', but '%s' has no group for %s"
                                .formatted(label, configured, pattern, references.group()));
            }
        }
        if (text.endsWith("\\") && !text.endsWith("\\\\")) {
            throw new BadClauseException(
                    label + " has a replacement that ends with an unescaped \\");
        }
        return new RegexReplacement(pattern, text);
    }

    String applyTo(String value) {
        return pattern.matcher(value).replaceAll(text);
    }
}
