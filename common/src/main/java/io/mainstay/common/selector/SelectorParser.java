package io.mainstay.common.selector;

import io.mainstay.common.selector.SelectorExpression.Binary;
import io.mainstay.common.selector.SelectorExpression.Equal;
import io.mainstay.common.selector.SelectorExpression.IsNull;
import io.mainstay.common.selector.SelectorExpression.Junction;
import io.mainstay.common.selector.SelectorExpression.Literal;
import io.mainstay.common.selector.SelectorExpression.Not;
import io.mainstay.common.selector.SelectorExpression.Ordering;
import io.mainstay.common.selector.SelectorExpression.Property;
import io.mainstay.common.selector.SelectorExpression.StringTest;
import io.mainstay.common.selector.SelectorLexer.Kind;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Parses a selector by recursive descent.
///
/// ```
/// or        = and {OR and}
/// and       = not {AND not}
/// not       = NOT not | predicate
/// predicate = value [(= | <> | < | <= | > | >=) value | IS [NOT] NULL | [NOT] test]
/// test      = BETWEEN value AND value | IN "(" string {, string} ")"
///           | (CONTAINS | STARTSWITH | ENDSWITH) string
/// value     = name | string | [+ | -] number | TRUE | FALSE | "(" or ")"
/// ```
/// The JMS dialect has `LIKE string [ESCAPE string]` instead of the substring tests, and
/// arithmetic (`+ - * / %`) wherever a predicate has a value. The AMQP dialect extends it with
/// `!=`, binary literals and any values after IN, and uses the [AmqpOperators].
final class SelectorParser {
    private final boolean isJms;
    private final boolean isAmqp;
    private final Set<String> names = new HashSet<>();
    private final boolean convertsStrings;
    private final SelectorLexer lexer;
    private int depth;
    private int predicates;

    SelectorParser(String text, Selector.Dialect dialect) {
        this.isJms = dialect != Selector.Dialect.ROCKETMQ;
        this.isAmqp = dialect == Selector.Dialect.AMQP;
        this.convertsStrings =
                dialect == Selector.Dialect.JMS && text.startsWith(Selector.CONVERT_STRINGS);
        this.lexer =
                new SelectorLexer(
                        convertsStrings ? text.substring(Selector.CONVERT_STRINGS.length()) : text,
                        dialect);
    }

    Selector parse() {
        SelectorExpression condition = condition(or());
        lexer.take(Kind.END, "AND, OR or the end of the expression");
        return new Selector(condition, predicates, names);
    }

    private SelectorExpression or() {
        return junction("OR", true, () -> junction("AND", false, this::not));
    }

    private SelectorExpression junction(
            String keyword, boolean decisive, Supplier<SelectorExpression> operand) {
        List<SelectorExpression> operands = new ArrayList<>();
        do {
            operands.add(operand.get());
        } while (lexer.accept(keyword));
        return operands.size() == 1
                ? operands.getFirst()
                : new Junction(decisive, operands.stream().map(this::condition).toList());
    }

    private SelectorExpression not() {
        return lexer.accept("NOT") ? new Not(condition(nested(this::not))) : predicate();
    }

    private SelectorExpression nested(Supplier<SelectorExpression> rule) {
        if (++depth > Selector.MAX_DEPTH) {
            throw lexer.error("nested deeper than %d levels".formatted(Selector.MAX_DEPTH));
        }
        SelectorExpression expression = rule.get();
        depth--;
        return expression;
    }

    private void addPredicates(int count) {
        predicates += count;
        if (predicates > Selector.MAX_PREDICATES) {
            throw lexer.error("more than %d conditions; use IN".formatted(Selector.MAX_PREDICATES));
        }
    }

    private SelectorExpression predicate() {
        addPredicates(1);
        SelectorExpression left = operand();
        if (lexer.accept("=")) {
            return equal(left);
        } else if (lexer.accept("<>") || lexer.accept("!=")) {
            return new Not(equal(left));
        } else if (lexer.accept("<")) {
            return ordering(left, sign -> sign < 0);
        } else if (lexer.accept("<=")) {
            return ordering(left, sign -> sign <= 0);
        } else if (lexer.accept(">")) {
            return ordering(left, sign -> sign > 0);
        } else if (lexer.accept(">=")) {
            return ordering(left, sign -> sign >= 0);
        } else if (lexer.accept("IS")) {
            boolean isNegated = lexer.accept("NOT");
            lexer.expect("NULL");
            return negateIf(isNegated, new IsNull(left));
        }
        return test(left, lexer.accept("NOT"));
    }

    private SelectorExpression test(SelectorExpression left, boolean isNegated) {
        if (!isAmqp && lexer.accept("BETWEEN")) {
            return isJms
                    ? typedBetween(left, isNegated)
                    : negateIf(isNegated, between(left, isNegated));
        } else if (lexer.accept("LIKE")) {
            return negateIf(isNegated, like(left));
        } else if (lexer.accept("IN")) {
            return negateIf(
                    isNegated,
                    isAmqp ? equalToAny(left) : new StringTest(left, strings()::contains, null));
        } else if (lexer.accept("CONTAINS")) {
            return substring(left, isNegated, SubstringSearch::new);
        } else if (lexer.accept("STARTSWITH")) {
            return substring(left, isNegated, prefix -> value -> value.startsWith(prefix));
        } else if (lexer.accept("ENDSWITH")) {
            return substring(left, isNegated, suffix -> value -> value.endsWith(suffix));
        } else if (isNegated) {
            throw lexer.error(
                    isJms
                            ? "expected BETWEEN, IN or LIKE"
                            : "expected BETWEEN, IN, CONTAINS, STARTSWITH or ENDSWITH");
        }
        return left;
    }

    private SelectorExpression between(SelectorExpression left, boolean mayBeEmpty) {
        Ordering low = new Ordering(numeric(left), sign -> sign >= 0, numeric(value()));
        lexer.expect("AND");
        Ordering high = new Ordering(left, sign -> sign <= 0, numeric(value()));
        if (!mayBeEmpty
                && Boolean.TRUE.equals(
                        new Ordering(low.right(), sign -> sign > 0, high.right())
                                .evaluate(_ -> null))) {
            throw lexer.error("the lower bound of BETWEEN is above the upper bound");
        }
        return new Junction(false, List.of(low, high));
    }

    /// An empty pattern or a missing value makes both the test and its negated form false.
    private SelectorExpression substring(
            SelectorExpression left,
            boolean isNegated,
            Function<String, Predicate<String>> search) {
        String pattern = lexer.take(Kind.STRING, "a string");
        if (pattern.isEmpty()) {
            return new Literal(false);
        }
        Predicate<String> test = search.apply(pattern);
        return new StringTest(left, isNegated ? test.negate() : test, false);
    }

    private SelectorExpression equalToAny(SelectorExpression left) {
        List<SelectorExpression> tests = new ArrayList<>();
        lexer.expect("(");
        // Each test evaluates the left operand, so nesting would multiply the cost.
        if (!(left instanceof Property || left instanceof Literal || isArithmetic(left))) {
            throw lexer.error("expected a value before IN");
        }
        do {
            addPredicates(1);
            tests.add(equal(left));
        } while (lexer.accept(","));
        lexer.expect(")");
        return new Junction(true, tests);
    }

    private Set<String> strings() {
        Set<String> strings = new HashSet<>();
        lexer.expect("(");
        do {
            strings.add(lexer.take(Kind.STRING, "a string"));
        } while (lexer.accept(","));
        lexer.expect(")");
        return strings;
    }

    private SelectorExpression typedBetween(SelectorExpression left, boolean isNegated) {
        SelectorExpression low = ordering(left, sign -> (sign >= 0) != isNegated);
        lexer.expect("AND");
        return new Junction(
                isNegated, List.of(low, ordering(left, sign -> (sign <= 0) != isNegated)));
    }

    private SelectorExpression like(SelectorExpression left) {
        String text = lexer.take(Kind.STRING, "a pattern");
        String escape = lexer.accept("ESCAPE") ? lexer.take(Kind.STRING, "a string") : null;
        if (escape != null && escape.length() != 1) {
            throw lexer.error("ESCAPE needs one character");
        }
        LikePattern pattern = new LikePattern(text, escape == null ? -1 : escape.charAt(0));
        addPredicates(pattern.cost());
        return new Binary(
                left,
                (value, _) ->
                        value == null
                                ? null
                                : value instanceof String string && pattern.test(string),
                new Literal(text),
                true);
    }

    private SelectorExpression equal(SelectorExpression left) {
        return isJms
                ? new Binary(
                        left,
                        converting(isAmqp ? AmqpOperators::equal : JmsOperators::equal, false),
                        operand(),
                        true)
                : new Equal(left, operand());
    }

    private SelectorExpression ordering(SelectorExpression left, IntPredicate sign) {
        if (isAmqp) {
            return new Binary(left, JmsOperators.ordering(sign), operand(), true);
        }
        return isJms
                ? new Binary(
                        numeric(left),
                        converting(JmsOperators.ordering(sign), false),
                        numeric(operand()),
                        true)
                : new Ordering(numeric(left), sign, numeric(operand()));
    }

    private SelectorExpression operand() {
        return isJms ? arithmetic("+-", () -> arithmetic("*/%", this::value)) : value();
    }

    private SelectorExpression arithmetic(String symbols, Supplier<SelectorExpression> term) {
        SelectorExpression result = term.get();
        for (char symbol = acceptAny(symbols); symbol != 0; symbol = acceptAny(symbols)) {
            result = calculation(result, symbol, term.get());
        }
        return result;
    }

    /// Returns 0 if the next token is none of the symbols.
    private char acceptAny(String symbols) {
        for (int i = 0; i < symbols.length(); i++) {
            if (lexer.accept(symbols.substring(i, i + 1))) {
                return symbols.charAt(i);
            }
        }
        return 0;
    }

    private Binary calculation(SelectorExpression left, char symbol, SelectorExpression right) {
        addPredicates(1);
        return new Binary(
                numeric(left),
                converting(
                        isAmqp ? AmqpOperators.arithmetic(symbol) : JmsOperators.arithmetic(symbol),
                        true),
                numeric(right),
                false);
    }

    private SelectorExpression value() {
        if (lexer.accept("(")) {
            SelectorExpression inner = nested(this::or);
            lexer.expect(")");
            return inner;
        } else if (lexer.accept("TRUE")) {
            return new Literal(true);
        } else if (lexer.accept("FALSE")) {
            return new Literal(false);
        } else if (lexer.accept("-")) {
            return number("-");
        } else if (lexer.accept("+") || lexer.kind() == Kind.NUMBER) {
            return number("");
        }
        if (lexer.kind() == Kind.STRING) {
            return new Literal(lexer.take(Kind.STRING, "a string"));
        }
        String name = lexer.take(Kind.NAME, "a property or a value");
        names.add(name);
        return new Property(name);
    }

    private SelectorExpression number(String sign) {
        if (isJms && lexer.kind() != Kind.NUMBER) {
            return calculation(new Literal(sign.isEmpty() ? 1L : -1L), '*', nested(this::value));
        }
        String token = sign + lexer.take(Kind.NUMBER, "a number");
        if (isAmqp && token.startsWith("0x")) {
            return new Literal(ByteBuffer.wrap(HexFormat.of().parseHex(token.substring(2))));
        }
        Number number =
                isJms && !isAmqp
                        ? SelectorLexer.parseJavaLiteral(token)
                        : SelectorLexer.parseNumber(token);
        if (number == null || Double.isInfinite(number.doubleValue())) {
            throw lexer.error("the number is out of range");
        }
        return new Literal(number);
    }

    private SelectorExpression numeric(SelectorExpression operand) {
        if (operand instanceof Property
                || operand instanceof Literal(Number _)
                || isArithmetic(operand)) {
            return operand;
        }
        throw lexer.error("expected a number or a property");
    }

    private SelectorExpression condition(SelectorExpression operand) {
        if (isArithmetic(operand)
                || (operand instanceof Literal literal && !(literal.value() instanceof Boolean))) {
            throw lexer.error("expected a condition, not a value");
        }
        return operand;
    }

    private static SelectorExpression negateIf(boolean isNegated, SelectorExpression expression) {
        return isNegated ? new Not(expression) : expression;
    }

    private static boolean isArithmetic(SelectorExpression expression) {
        return expression instanceof Binary binary && !binary.isCondition();
    }

    private JmsOperators.Operator converting(JmsOperators.Operator operator, boolean isArithmetic) {
        return convertsStrings ? JmsOperators.convertingStrings(operator, isArithmetic) : operator;
    }
}
