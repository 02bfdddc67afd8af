package io.mainstay.configuration.properties;

import io.mainstay.configuration.properties.YamlTree.Mapping;
import io.mainstay.configuration.properties.YamlTree.Node;
import io.mainstay.configuration.properties.YamlTree.Scalar;
import io.mainstay.configuration.properties.YamlTree.Sequence;

import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Flattens a YAML or JSON file to properties, as Spring Boot does. Tags never instantiate objects.
/// Depth and size are bounded, including after alias expansion.
public final class YamlFlattener {

    /// YAML reserves `@`, with which Maven's `@name@` begins. A private-use character replaces it
    /// during parsing.
    private static final Pattern MAVEN_TOKEN = Pattern.compile("@(?=[\\w.-]+@)");

    private static final char MASK = '\uE0A7';

    private final boolean masked;
    private final boolean hasVerbatimKeys;
    private final PropertyLimits limits;

    private List<PropertyEntry> entries = new ArrayList<>();
    private long nodes;
    private long values;
    private long expandedChars;

    private YamlFlattener(boolean masked, boolean hasVerbatimKeys, PropertyLimits limits) {
        this.hasVerbatimKeys = hasVerbatimKeys;
        this.limits = limits;
        this.masked = masked;
    }

    /// Returns one list for each document.
    public static List<List<PropertyEntry>> read(String text, PropertyLimits limits)
            throws PropertyFileException {
        return read(text, false, limits);
    }

    /// Like [#read], for a caller that binds the properties itself. Unlike in Spring, `on` and `404` are
    /// ordinary keys, an empty mapping is an empty value, a list at the root has no prefix, and unknown
    /// tags are ignored. A value may begin with Maven's `@name@`.
    public static List<List<PropertyEntry>> readVerbatimKeys(String text, PropertyLimits limits)
            throws PropertyFileException {
        return read(text, true, limits);
    }

    private static List<List<PropertyEntry>> read(
            String text, boolean hasVerbatimKeys, PropertyLimits limits)
            throws PropertyFileException {
        LoadSettings settings =
                LoadSettings.builder()
                        .setCodePointLimit(Integer.MAX_VALUE)
                        // The reader copies the whole current token on each refill. Few refills
                        // keep parsing time linear.
                        .setBufferSize(Math.max(1_024, text.length() / 16))
                        .build();
        YamlFlattener file =
                new YamlFlattener(
                        hasVerbatimKeys && text.indexOf(MASK) < 0, hasVerbatimKeys, limits);
        String source =
                file.masked ? MAVEN_TOKEN.matcher(text).replaceAll(String.valueOf(MASK)) : text;
        List<List<PropertyEntry>> documents = new ArrayList<>();
        try {
            Parser parser = new ParserImpl(settings, new StreamReader(settings, source));
            YamlTree tree = new YamlTree(parser, limits);
            for (Node root = tree.nextDocument(); root != null; root = tree.nextDocument()) {
                file.entries = new ArrayList<>();
                file.flatten(file.rootKey(root), root, 0);
                documents.add(file.entries);
            }
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(Mark::getLine).orElse(-1) + 1;
            throw new PropertyFileException(line, "invalid YAML: " + e.getProblem());
        } catch (YamlEngineException | IllegalArgumentException e) {
            throw new PropertyFileException(0, "invalid YAML: " + e.getMessage());
        }
        return documents;
    }

    /// Returns the first document as nested maps, lists and strings, for keys that may contain dots.
    /// The value of a key may be `null`; any other null is an empty string. Tags are ignored.
    ///
    /// @param onValue transforms each scalar value
    public static Object readTree(String text, PropertyLimits limits, UnaryOperator<String> onValue)
            throws PropertyFileException {
        // Checks the syntax, the depth and the expanded size.
        readVerbatimKeys(text, limits);
        LoadSettings settings =
                LoadSettings.builder()
                        .setCodePointLimit(Integer.MAX_VALUE)
                        .setBufferSize(text.length() + 1)
                        .build();
        try {
            Node root =
                    new YamlTree(new ParserImpl(settings, new StreamReader(settings, text)), limits)
                            .nextDocument();
            return root == null ? "" : new YamlFlattener(false, true, limits).toTree(root, onValue);
        } catch (MarkedYamlEngineException e) {
            throw new PropertyFileException(0, "invalid YAML: " + e.getProblem());
        }
    }

    private Object toTree(Node node, UnaryOperator<String> onValue) throws PropertyFileException {
        return switch (node) {
            case Scalar scalar -> value(scalar).equals("") ? "" : onValue.apply(scalar.text());
            case Sequence sequence -> {
                List<Object> list = new ArrayList<>();
                for (Node element : sequence.elements()) {
                    list.add(toTree(element, onValue));
                }
                yield list;
            }
            case Mapping mapping -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                for (Map.Entry<String, Node> member : members(mapping, 0).entrySet()) {
                    boolean isNull =
                            member.getValue() instanceof Scalar scalar
                                    && scalar.isPlain()
                                    && value(scalar).equals("");
                    map.put(member.getKey(), isNull ? null : toTree(member.getValue(), onValue));
                }
                yield map;
            }
        };
    }

    private String rootKey(Node root) throws PropertyFileException {
        boolean needsKey =
                switch (root) {
                    case Mapping _ -> false;
                    case Sequence sequence -> !sequence.elements().isEmpty();
                    case Scalar scalar -> !value(scalar).equals("");
                };
        return needsKey && !hasVerbatimKeys ? "document" : "";
    }

    private void count(Node node, int depth, int chars) throws PropertyFileException {
        if (depth > YamlTree.MAX_DEPTH) {
            throw new PropertyFileException(node.line(), YamlTree.TOO_DEEP);
        }
        expandedChars += chars;
        limits.check(Math.max(values, ++nodes / 4), expandedChars, node.line());
    }

    private void flatten(String key, Node node, int depth) throws PropertyFileException {
        count(node, depth, key.length());
        PropertyEntry.checkKey(key, node.line());
        switch (node) {
            case Mapping mapping when !hasVerbatimKeys || !mapping.pairs().isEmpty() -> {
                for (Map.Entry<String, Node> member : members(mapping, depth).entrySet()) {
                    String name = member.getKey();
                    String dot = key.isEmpty() || name.startsWith("[") ? "" : ".";
                    flatten(key + dot + name, member.getValue(), depth + 1);
                }
            }
            case Sequence sequence when !sequence.elements().isEmpty() -> {
                int index = 0;
                for (Node element : sequence.elements()) {
                    flatten(key + "[" + index++ + "]", element, depth + 1);
                }
            }
            case Scalar scalar -> {
                String raw = text(scalar);
                expandedChars += PropertyLimits.chars(raw);
                limits.check(values, expandedChars, node.line());
                add(key, value(scalar), raw, node);
            }
            // An empty list overrides the list of an earlier document.
            default -> add(key, "", "", node);
        }
    }

    private void add(String key, Object value, String raw, Node node) {
        if (!key.isEmpty()) {
            values++;
            entries.add(new PropertyEntry(key, value, raw, node.line()));
        }
    }

    /// Resolves `<<`: the mapping's own keys win over merged ones, and earlier merges over later.
    private Map<String, Node> members(Mapping mapping, int depth) throws PropertyFileException {
        Map<String, Node> members = new LinkedHashMap<>();
        Map<String, Integer> seen = new HashMap<>();
        for (int i = 0; i < mapping.pairs().size(); i += 2) {
            count(mapping, depth, 0);
            if (!(mapping.pairs().get(i) instanceof Scalar key)) {
                throw new PropertyFileException(
                        mapping.pairs().get(i).line(),
                        "a key must be a scalar; quote a key that contains brackets: '[/**]'");
            }
            String name = name(key);
            Node value = mapping.pairs().get(i + 1);
            if (name.equals("<<") && (hasVerbatimKeys || key.tag() == null)) {
                for (Node mergeSource :
                        value instanceof Sequence s ? s.elements() : List.of(value)) {
                    if (!(mergeSource instanceof Mapping merged)) {
                        throw new PropertyFileException(
                                key.line(), "the merge key << accepts only mappings");
                    }
                    count(merged, depth, 0);
                    members(merged, depth + 1).forEach(members::putIfAbsent);
                }
                continue;
            }
            Integer firstLine = seen.put(name, key.line());
            if (firstLine != null) {
                throw new PropertyFileException(
                        key.line(), "'" + name + "' is already defined in line " + firstLine);
            }
            members.put(name, value);
        }
        return members;
    }

    /// Spring puts a key that is not a string in brackets: `404` is `[404]`, and `on` is `[true]`.
    private String name(Scalar key) throws PropertyFileException {
        if (hasVerbatimKeys) {
            return text(key);
        }
        Object value = value(key);
        if (key.tag() == null && value.equals("")) {
            return "[null]";
        }
        return value instanceof String text ? text : "[" + value + "]";
    }

    private Object value(Scalar scalar) throws PropertyFileException {
        String tag = scalar.tag();
        Object value =
                tag == null
                        ? YamlScalarConverter.convert(text(scalar))
                        : YamlScalarConverter.convert(text(scalar), tag);
        if (value != null) {
            return value;
        }
        if (!hasVerbatimKeys) {
            throw new PropertyFileException(
                    scalar.line(), "unsupported YAML tag; quote a value that begins with '!'");
        }
        return scalar.isPlain() ? YamlScalarConverter.convert(text(scalar)) : text(scalar);
    }

    private String text(Scalar scalar) {
        return masked ? scalar.text().replace(MASK, '@') : scalar.text();
    }
}
