package io.mainstay.gateway.file;

import io.mainstay.gateway.file.YamlTree.Mapping;
import io.mainstay.gateway.file.YamlTree.Node;
import io.mainstay.gateway.file.YamlTree.Scalar;
import io.mainstay.gateway.file.YamlTree.Sequence;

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
import java.util.regex.Pattern;

/// Flattens a YAML or JSON file to properties, as Spring Boot does. Tags never instantiate objects.
/// Depth and size are bounded, including after alias expansion.
final class YamlFlattener {

    /// YAML reserves `@`, with which Maven's `@name@` begins. A private-use character replaces it
    /// during parsing.
    private static final Pattern MAVEN_TOKEN = Pattern.compile("@(?=[\\w.-]+@)");

    private static final char MASK = '\uE0A7';

    private final boolean masked;

    private List<PropertyEntry> entries = new ArrayList<>();
    private long nodes;
    private long values;
    private long expandedChars;

    private YamlFlattener(boolean masked) {
        this.masked = masked;
    }

    /// Returns one list for each document.
    static List<List<PropertyEntry>> read(String text) throws RouteFileException {
        LoadSettings settings =
                LoadSettings.builder()
                        .setCodePointLimit(Integer.MAX_VALUE)
                        // The reader copies the whole current token on each refill. Few refills
                        // keep parsing time linear.
                        .setBufferSize(Math.max(1_024, text.length() / 16))
                        .build();
        YamlFlattener file = new YamlFlattener(text.indexOf(MASK) < 0);
        String source =
                file.masked ? MAVEN_TOKEN.matcher(text).replaceAll(String.valueOf(MASK)) : text;
        List<List<PropertyEntry>> documents = new ArrayList<>();
        try {
            Parser parser = new ParserImpl(settings, new StreamReader(settings, source));
            YamlTree tree = new YamlTree(parser);
            for (Node root = tree.nextDocument(); root != null; root = tree.nextDocument()) {
                file.entries = new ArrayList<>();
                file.flatten("", root, 0);
                documents.add(file.entries);
            }
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(Mark::getLine).orElse(-1) + 1;
            throw new RouteFileException(line, "invalid YAML: " + e.getProblem());
        } catch (YamlEngineException | IllegalArgumentException e) {
            throw new RouteFileException(0, "invalid YAML: " + e.getMessage());
        }
        return documents;
    }

    private void count(Node node, int depth, int chars) throws RouteFileException {
        if (depth > YamlTree.MAX_DEPTH) {
            throw new RouteFileException(node.line(), YamlTree.TOO_DEEP);
        }
        expandedChars += chars;
        RouteFileLimits.check(Math.max(values, ++nodes / 4), expandedChars, node.line());
    }

    private void flatten(String key, Node node, int depth) throws RouteFileException {
        count(node, depth, key.length());
        PropertyEntry.checkKey(key, node.line());
        switch (node) {
            case Mapping mapping when !mapping.pairs().isEmpty() -> {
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
                expandedChars += RouteFileLimits.chars(raw);
                RouteFileLimits.check(values, expandedChars, node.line());
                add(key, scalar.plain() ? YamlScalarConverter.convert(raw) : raw, raw, node);
            }
            // An empty list overrides the list of an earlier document.
            default -> add(key, "", "", node);
        }
    }

    private void add(String key, String value, String raw, Node node) {
        if (!key.isEmpty()) {
            values++;
            entries.add(new PropertyEntry(key, value, raw, node.line()));
        }
    }

    /// Resolves `<<`: the mapping's own keys win over merged ones, and earlier merges over later.
    private Map<String, Node> members(Mapping mapping, int depth) throws RouteFileException {
        Map<String, Node> members = new LinkedHashMap<>();
        Map<String, Integer> seen = new HashMap<>();
        for (int i = 0; i < mapping.pairs().size(); i += 2) {
            count(mapping, depth, 0);
            if (!(mapping.pairs().get(i) instanceof Scalar key)) {
                throw new RouteFileException(
                        mapping.pairs().get(i).line(),
                        "a key must be a scalar; quote a key that contains brackets: '[/**]'");
            }
            String name = text(key);
            Node value = mapping.pairs().get(i + 1);
            if (name.equals("<<")) {
                for (Node mergeSource :
                        value instanceof Sequence s ? s.elements() : List.of(value)) {
                    if (!(mergeSource instanceof Mapping merged)) {
                        throw new RouteFileException(
                                key.line(), "the merge key << accepts only mappings");
                    }
                    count(merged, depth, 0);
                    members(merged, depth + 1).forEach(members::putIfAbsent);
                }
                continue;
            }
            Integer firstLine = seen.put(name, key.line());
            if (firstLine != null) {
                throw new RouteFileException(
                        key.line(), "'" + name + "' is already defined in line " + firstLine);
            }
            members.put(name, value);
        }
        return members;
    }

    private String text(Scalar scalar) {
        return masked ? scalar.text().replace(MASK, '@') : scalar.text();
    }
}
