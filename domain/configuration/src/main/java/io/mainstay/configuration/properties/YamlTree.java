package io.mainstay.configuration.properties;

import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.Parser;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Builds the documents of a YAML file from the parser's events, with bounded depth and size.
///
/// SnakeYAML's own nodes each retain two marks, and through them the parser's buffers, which takes
/// several times the memory.
final class YamlTree {

    static final int MAX_DEPTH = 50;
    static final String TOO_DEEP = "the file is nested more than 50 levels deep";

    /// An alias resolves to the node of its anchor, so nodes may form cycles: never compare or
    /// print them.
    sealed interface Node {
        int line();
    }

    /// @param tag the explicit tag; `null` if the type follows from the text. A quoted scalar without
    /// one is a string
    record Scalar(String text, @Nullable String tag, boolean isPlain, int line) implements Node {}

    record Sequence(List<Node> elements, int line) implements Node {}

    /// @param pairs alternating keys and values
    record Mapping(List<Node> pairs, int line) implements Node {}

    private final Parser parser;
    private final PropertyLimits limits;
    private final Map<String, Node> anchors = new HashMap<>();
    private long nodes;

    YamlTree(Parser parser, PropertyLimits limits) {
        this.limits = limits;
        this.parser = parser;
    }

    /// Returns `null` after the last document.
    @Nullable Node nextDocument() throws PropertyFileException {
        anchors.clear();
        while (parser.hasNext()) {
            Event event = parser.next();
            if (event instanceof NodeEvent start) {
                return node(start, 1);
            }
        }
        return null;
    }

    private Node node(NodeEvent event, int depth) throws PropertyFileException {
        int line = event.getStartMark().map(Mark::getLine).orElse(-1) + 1;
        // Allows four nodes per value: the value, its key and its share of the enclosing
        // collections.
        limits.check(++nodes / 4, 0, line);
        if (event instanceof AliasEvent alias) {
            Node anchored = anchors.get(alias.getAlias().getValue());
            if (anchored == null) {
                throw new PropertyFileException(
                        line, "invalid YAML: found undefined alias " + alias.getAlias());
            }
            return anchored;
        }
        if (event instanceof ScalarEvent scalar) {
            String tag = scalar.getTag().orElse(scalar.isPlain() ? null : Tag.STR.getValue());
            return anchor(
                    event,
                    new Scalar(
                            scalar.getValue(),
                            "!".equals(tag) ? null : tag,
                            scalar.isPlain(),
                            line));
        }
        if (depth > MAX_DEPTH) {
            throw new PropertyFileException(line, TOO_DEEP);
        }
        List<Node> children = new ArrayList<>(2);
        Node collection =
                anchor(
                        event,
                        event instanceof MappingStartEvent
                                ? new Mapping(children, line)
                                : new Sequence(children, line));
        for (Event next = parser.next();
                !(next instanceof CollectionEndEvent);
                next = parser.next()) {
            children.add(node((NodeEvent) next, depth + 1));
        }
        return collection;
    }

    private Node anchor(NodeEvent event, Node node) {
        event.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), node));
        return node;
    }
}
