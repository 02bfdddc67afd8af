package io.mainstay.server.migrate.project;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.druid.sql.ast.SQLExpr;
import com.alibaba.druid.sql.ast.SQLStatement;
import com.alibaba.druid.sql.ast.expr.SQLBinaryOpExpr;
import com.alibaba.druid.sql.ast.expr.SQLBinaryOperator;
import com.alibaba.druid.sql.ast.expr.SQLHexExpr;
import com.alibaba.druid.sql.ast.expr.SQLIdentifierExpr;
import com.alibaba.druid.sql.ast.expr.SQLMethodInvokeExpr;
import com.alibaba.druid.sql.ast.expr.SQLNullExpr;
import com.alibaba.druid.sql.ast.expr.SQLNumericLiteralExpr;
import com.alibaba.druid.sql.ast.expr.SQLTextLiteralExpr;
import com.alibaba.druid.sql.ast.statement.SQLCreateTableStatement;
import com.alibaba.druid.sql.ast.statement.SQLInsertStatement;
import com.alibaba.druid.sql.ast.statement.SQLReplaceStatement;
import com.alibaba.druid.sql.ast.statement.SQLUpdateSetItem;
import com.alibaba.druid.sql.ast.statement.SQLUpdateStatement;
import com.alibaba.druid.sql.dialect.mysql.parser.MySqlLexer;
import com.alibaba.druid.sql.dialect.mysql.parser.MySqlStatementParser;
import com.alibaba.druid.sql.parser.ParserException;
import com.alibaba.druid.sql.parser.Token;

import io.mainstay.cli.CliException;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the documents and namespaces in a MySQL dump of Nacos's database.
///
/// The lexer splits the file, and only statements on those two tables are parsed. The rest of the
/// file may therefore use syntax that the parser lacks.
public final class NacosDump {
    public static final int MAX_BYTES = 64 << 20;

    private static final int HEAD_TOKENS = 10;
    private static final Pattern DOCUMENT_INSERT =
            Pattern.compile(
                    "(?i)\\b(?:into|insert|replace)[\\s`\"]++(?:[\\w-]++[`\"]?\\.[`\"]?)?config_info\\b");

    /// The rows of PostgreSQL, Oracle and SQL Server, whose strings have other escapes.
    private static final Pattern OTHER_DIALECT =
            Pattern.compile(
                    "(?im)^(?:copy \\S{0,99}|insert into (?:public\\.|\\S{0,99}[\"\\[]))\\bconfig_info\\b");

    private static final Pattern HEAD =
            Pattern.compile(
                    "(insert|replace|update|delete|truncate|drop table|create table) (?:(?:ignore|delayed|low_priority|into|from|table|if|not|exists) )*(?:\\S+ \\. )?(\\S+) .*",
                    Pattern.DOTALL);
    private static final Pattern OTHER_TABLES =
            Pattern.compile(
                    "users|roles|permissions|his_config_info|config_\\w+|(group|tenant)_capacity");

    private final ProjectFiles files;
    private final Path file;
    private final Map<String, List<String>> columns = new HashMap<>();
    private final List<Map<String, String>> documents = new ArrayList<>();
    private final List<Map<String, String>> namespaces = new ArrayList<>();
    private final Set<String> otherTables = new TreeSet<>();
    private final Map<List<String>, Map<String, String>> byKey = new HashMap<>();
    private String sql = "";
    private long replacedChars;

    /// The position of the current statement.
    private int start;

    private NacosDump(ProjectFiles files, Path file) {
        this.files = files;
        this.file = file;
    }

    /// Returns `null` if the file inserts no documents.
    public static @Nullable NacosDump read(ProjectFiles files, Path file) {
        byte[] bytes = files.bytes(file, MAX_BYTES);
        // The dumps of other databases may have any encoding, and are only searched.
        String text = files.decode(file, bytes, ISO_8859_1);
        if (OTHER_DIALECT.matcher(text).find()) {
            throw files.invalid(
                    file,
                    0,
                    "this dump of Nacos is not for MySQL: export the documents in Nacos's console instead, and leave the file out with --exclude");
        }
        if (!DOCUMENT_INSERT.matcher(text).find()) {
            return null;
        }
        NacosDump dump = new NacosDump(files, file);
        dump.sql = files.decode(file, bytes, UTF_8) + "\n";
        try {
            dump.readStatements();
        } catch (ParserException
                | IndexOutOfBoundsException
                | NumberFormatException
                | StackOverflowError malformed) {
            // The parser's message quotes the statement, which may contain secrets.
            throw dump.invalid("the statement is not valid MySQL, or is incomplete");
        }
        return dump;
    }

    /// Returns the rows of `config_info` by column name. A `NULL` is an empty string.
    public List<Map<String, String>> documents() {
        return documents;
    }

    /// Returns the rows of `tenant_info`.
    public List<Map<String, String>> namespaces() {
        return namespaces;
    }

    /// Returns the other tables of Nacos that have rows.
    public Set<String> otherTables() {
        return otherTables;
    }

    private void readStatements() {
        MySqlLexer lexer = new MySqlLexer(sql, true, false);
        List<String> head = new ArrayList<>();
        Token token;
        do {
            lexer.nextToken();
            token = lexer.token();
            if (token == Token.ERROR) {
                throw invalid("the statement has an unclosed string or an invalid character");
            }
            if (token == Token.SEMI || token == Token.EOF) {
                int end = Math.min(lexer.pos(), sql.length());
                readStatement(String.join(" ", head) + " ", end);
                head.clear();
                start = end;
            } else if (token == Token.INTO
                    && !String.join(" ", head).matches("(insert|replace)( \\w+){0,2}")
                    && DOCUMENT_INSERT
                            .matcher(sql)
                            .region(lexer.pos() - "into".length(), sql.length())
                            .lookingAt()) {
                throw invalid(
                        "an INSERT into config_info is part of this statement; is a ';' missing?");
            } else if (token == Token.SUB && head.isEmpty()) {
                // The mysql client also takes a line of dashes for a comment.
                start = lexer.pos();
            } else if (token != Token.HINT && head.size() < HEAD_TOKENS) {
                String word =
                        token.name != null
                                ? token.name
                                : token == Token.IDENTIFIER || token == Token.LITERAL_ALIAS
                                        ? lexer.stringVal()
                                        : "?";
                if (head.isEmpty()) {
                    start = Math.max(start, lexer.pos() - word.length());
                }
                head.add(identifier(word));
            }
        } while (token != Token.EOF);
    }

    private void readStatement(String head, int end) {
        Matcher statement = HEAD.matcher(head);
        String table = statement.matches() ? statement.group(2) : "";
        if (!table.equals("config_info") && !table.equals("tenant_info")) {
            boolean isInsert = head.startsWith("insert ") || head.startsWith("replace ");
            if (isInsert && OTHER_TABLES.matcher(table).matches()) {
                otherTables.add(table);
            }

            return;
        }
        List<Map<String, String>> rows = table.equals("config_info") ? documents : namespaces;
        if (!statement.group(1).matches("insert|replace|update|create table")) {
            if (!rows.isEmpty()) {
                throw unsupported("a removal of rows from " + table);
            }
            return;
        }
        for (SQLStatement parsed :
                new MySqlStatementParser(sql.substring(start, end)).parseStatementList()) {
            switch (parsed) {
                case SQLCreateTableStatement create ->
                        columns.put(
                                table,
                                create.getColumnDefinitions().stream()
                                        .map(column -> identifier(column.getName().getSimpleName()))
                                        .toList());
                case SQLInsertStatement insert ->
                        addRows(table, insert.getColumns(), insert.getValuesList(), rows, false);
                case SQLReplaceStatement replace ->
                        addRows(table, replace.getColumns(), replace.getValuesList(), rows, true);
                case SQLUpdateStatement update -> update(update, rows);
                default -> throw invalid("the statement does not end with ';'");
            }
        }
    }

    private void addRows(
            String table,
            List<SQLExpr> named,
            List<SQLInsertStatement.ValuesClause> tuples,
            List<Map<String, String>> rows,
            boolean replaces) {
        List<String> names =
                named.isEmpty()
                        ? columns.get(table)
                        : named.stream().map(column -> identifier(column.toString())).toList();
        if (names == null || tuples.isEmpty()) {
            throw invalid(
                    "an INSERT into "
                            + table
                            + " needs VALUES, and column names or an earlier CREATE TABLE");
        }
        for (SQLInsertStatement.ValuesClause tuple : tuples) {
            List<SQLExpr> values = tuple.getValues();
            if (values.size() != names.size()) {
                throw invalid(
                        "a row has %d values for %d columns"
                                .formatted(values.size(), names.size()));
            }
            Map<String, String> row = new HashMap<>();
            for (int i = 0; i < names.size(); i++) {
                assign(row, names.get(i), values.get(i));
            }
            Map<String, String> earlier = byKey.get(keyOf(row));
            if (replaces && earlier != null && keyOf(earlier).equals(keyOf(row))) {
                earlier.clear();
                earlier.putAll(row);
            } else {
                byKey.put(keyOf(row), row);
                rows.add(row);
            }
        }
    }

    private static List<String> keyOf(Map<String, String> row) {
        return Stream.of("tenant_id", "group_id", "data_id")
                .map(column -> row.getOrDefault(column, ""))
                .toList();
    }

    /// Maintained dumps patch their documents with `UPDATE` and `REPLACE()`.
    private void update(SQLUpdateStatement update, List<Map<String, String>> rows) {
        if (update.getLimit() != null) {
            throw unsupported("LIMIT");
        }
        for (Map<String, String> row : rows) {
            if (update.getWhere() == null || matches(update.getWhere(), row)) {
                for (SQLUpdateSetItem item : update.getItems()) {
                    assign(
                            row,
                            identifier(item.getColumn().toString()).replaceFirst(".*\\.", ""),
                            item.getValue());
                }
            }
        }
    }

    private boolean matches(SQLExpr condition, Map<String, String> row) {
        return switch (condition) {
            case SQLBinaryOpExpr both when both.getOperator() == SQLBinaryOperator.BooleanAnd ->
                    matches(both.getLeft(), row) && matches(both.getRight(), row);
            case SQLBinaryOpExpr pair when pair.getOperator() == SQLBinaryOperator.Equality ->
                    evaluate(pair.getLeft(), row).equals(evaluate(pair.getRight(), row));
            default -> throw unsupported("a condition other than = and AND");
        };
    }

    private void assign(Map<String, String> row, String column, SQLExpr value) {
        // These columns are often computed, and a plan does not need them.
        boolean isLiteral =
                value instanceof SQLNumericLiteralExpr || value instanceof SQLTextLiteralExpr;
        if (isLiteral || !column.matches("id|md5|gmt_.*")) {
            row.put(column, evaluate(value, row));
        } else {
            row.remove(column);
        }
    }

    private String evaluate(SQLExpr value, Map<String, String> row) {
        return switch (value) {
            case SQLNullExpr _ -> "";
            case SQLTextLiteralExpr text -> text.getText();
            case SQLNumericLiteralExpr number -> number.toString();
            case SQLHexExpr hex -> new String(hex.toBytes(), StandardCharsets.UTF_8);
            case SQLIdentifierExpr column
                    when row.get(identifier(column.getName())) instanceof String text ->
                    text;
            case SQLMethodInvokeExpr call
                    when call.getMethodName().equalsIgnoreCase("replace")
                            && call.getArguments().size() == 3 -> {
                List<String> texts =
                        call.getArguments().stream()
                                .map(argument -> evaluate(argument, row))
                                .toList();
                yield replace(texts.get(0), texts.get(1), texts.get(2));
            }
            default ->
                    throw unsupported("a value other than a literal, a known column or REPLACE()");
        };
    }

    private String replace(String text, String old, String replacement) {
        if (old.isEmpty()) {
            return text;
        }
        long occurrences = (text.length() - text.replace(old, "").length()) / old.length();
        replacedChars += occurrences * replacement.length();
        if (replacedChars > MAX_BYTES) {
            throw invalid("REPLACE() inserts more than " + MAX_BYTES + " characters in all");
        }
        return text.replace(old, replacement);
    }

    private CliException unsupported(String part) {
        return invalid(
                "cannot evaluate " + part + ": load the file into MySQL, and dump the result");
    }

    private static String identifier(String quoted) {
        return quoted.replaceAll("[`\"']", "").toLowerCase(Locale.ROOT);
    }

    private CliException invalid(String message) {
        return files.invalid(
                file, 1 + (int) sql.chars().limit(start).filter(c -> c == '\n').count(), message);
    }
}
