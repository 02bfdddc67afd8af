package io.mainstay.messaging.topology.rules;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// An operator-supplied regular expression with a bounded matching cost. As in RabbitMQ, it may
/// match anywhere in a name. A match that reads more than [#MAX_READS] characters, as `(a+)+$` can,
/// counts as no match. Thread-safe.
public final class BoundedPattern {

    public static final int MAX_LENGTH = 1024;

    /// The maximum character reads per match. Names have at most 255 characters, and a typical
    /// expression reads each a few times.
    static final int MAX_READS = 20_000;

    /// A brace that starts neither a quantifier nor a character class name. It is a literal in PCRE
    /// but a syntax error in Java.
    private static final Pattern LITERAL_BRACE =
            Pattern.compile("(?<!\\\\)(?<!\\\\[pPxNk])\\{(?!\\d+(?:,\\d*)?})");

    private static final Pattern POSIX_CLASS =
            Pattern.compile("\\[:(alpha|digit|alnum|upper|lower|punct|space|xdigit):]");

    private static final BoundedPattern NEVER_MATCHES = new BoundedPattern(null);
    private static final ReadLimitException TOO_MANY_READS = new ReadLimitException();

    private final @Nullable Pattern pattern;

    private BoundedPattern(@Nullable Pattern pattern) {
        this.pattern = pattern;
    }

    /// Returns an error message, or `null` if the expression is valid.
    public static @Nullable String validate(String expression) {
        if (expression.length() > MAX_LENGTH) {
            return "regular expression is too long: max %d characters, got %d"
                    .formatted(MAX_LENGTH, expression.length());
        }
        try {
            compile(expression);
            return null;
        } catch (PatternSyntaxException e) {
            return "'%s' is not a valid regular expression: %s at index %d"
                    .formatted(expression, e.getDescription(), e.getIndex());
        } catch (StackOverflowError e) {
            return "regular expression is nested too deeply";
        }
    }

    /// Compiles an expression. An invalid one matches nothing, and an empty one matches everything.
    public static BoundedPattern of(String expression) {
        return validate(expression) == null
                ? new BoundedPattern(compile(expression))
                : NEVER_MATCHES;
    }

    /// Escapes a string so that it matches literally.
    public static String quote(String text) {
        return text.replaceAll("[^A-Za-z0-9_\\x80-\\x{10ffff}]", "\\\\$0");
    }

    /// RabbitMQ uses PCRE. Common expressions mean the same in Java, except for literal braces and
    /// POSIX classes, which are translated here.
    private static Pattern compile(String expression) {
        String java = LITERAL_BRACE.matcher(expression).replaceAll("\\\\{");
        java =
                POSIX_CLASS
                        .matcher(java)
                        .replaceAll(
                                found -> {
                                    String name = found.group(1);
                                    return "\\\\p{"
                                            + (name.equals("xdigit") ? "XDigit" : capitalize(name))
                                            + "}";
                                });
        return Pattern.compile(java);
    }

    private static String capitalize(String name) {
        return Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }

    public boolean isFoundIn(String name) {
        if (pattern == null) {
            return false;
        }
        try {
            return pattern.matcher(new ReadCountingSequence(name)).find();
        } catch (ReadLimitException | StackOverflowError e) {
            return false;
        }
    }

    private static final class ReadCountingSequence implements CharSequence {
        private final String text;
        private int reads;

        ReadCountingSequence(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++reads > MAX_READS) {
                throw TOO_MANY_READS;
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private static final class ReadLimitException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ReadLimitException() {
            super("regular expression exceeded its read limit", null, false, false);
        }
    }
}
