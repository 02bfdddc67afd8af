package io.mainstay.server.config;

import io.mainstay.platform.TextDecoder;
import io.mainstay.platform.TextDecoder.InvalidTextException;
import io.mainstay.server.config.ConfigOrigin.Layer;

import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads a YAML file with nested or dotted keys as flat keys, each with its `file:line`. Only
/// composes the node tree, so no YAML tag can instantiate an object.
final class YamlConfigReader {

    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_DEPTH = 50;
    private static final int MAX_EXPANDED_CHARS = 4 * MAX_BYTES;

    private final Path file;
    private final Sink sink;
    private final List<ConfigProblem> problems;
    private final Map<String, Integer> lines = new HashMap<>();
    private long expandedChars;

    private YamlConfigReader(Path file, Sink sink, List<ConfigProblem> problems) {
        this.file = file;
        this.sink = sink;
        this.problems = problems;
    }

    interface Sink {
        void accept(String key, String text, ConfigOrigin origin);
    }

    static void read(Path file, Sink sink, List<ConfigProblem> problems) {
        new YamlConfigReader(file, sink, problems).read();
    }

    private void read() {
        LoadSettings settings =
                LoadSettings.builder()
                        .setLabel(file.toString())
                        .setCodePointLimit(MAX_BYTES)
                        .setMaxAliasesForCollections(0)
                        .build();
        try {
            String text = readText();
            if (isShallow(settings, text)) {
                new Compose(settings).composeString(text).ifPresent(this::readDocument);
            }
        } catch (InvalidTextException invalid) {
            report(file.toString(), invalid.line(), String.valueOf(invalid.getMessage()));
        } catch (NoSuchFileException missing) {
            report(file.toString(), 0, "the configuration file does not exist");
        } catch (IOException e) {
            report(file.toString(), 0, "the configuration file cannot be read: " + e.getMessage());
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(Mark::getLine).orElse(-1) + 1;
            report("", line, "invalid YAML: " + e.getProblem());
        } catch (YamlEngineException e) {
            report("", 0, "invalid YAML: " + e.getMessage());
        }
    }

    /// Reports a file that is nested too deeply: composing its tree would recurse.
    private boolean isShallow(LoadSettings settings, String text) {
        int depth = 0;
        for (Event event : new Parse(settings).parseString(text)) {
            if (event instanceof CollectionEndEvent) {
                depth--;
            } else if (event instanceof CollectionStartEvent && ++depth > MAX_DEPTH) {
                int line = event.getStartMark().map(Mark::getLine).orElse(-1) + 1;
                report("", line, "the file is nested more than " + MAX_DEPTH + " levels deep");
                return false;
            }
        }
        return true;
    }

    private String readText() throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException("it is a directory");
        }
        if (Files.size(file) > MAX_BYTES) {
            throw new IOException("it is larger than 1 MiB");
        }
        return TextDecoder.decode(Files.readAllBytes(file));
    }

    private void readDocument(Node root) {
        if (root instanceof MappingNode mapping) {
            readMapping(mapping, "");
        } else if (!(root instanceof ScalarNode scalar && scalar.getValue().isEmpty())) {
            report("", line(root), "expected a mapping of keys to values");
        }
    }

    private void readMapping(MappingNode mapping, String prefix) {
        for (NodeTuple entry : mapping.getValue()) {
            if (entry.getKeyNode() instanceof ScalarNode key) {
                readValue(prefix + key.getValue(), entry.getValueNode());
            } else {
                report(prefix, line(entry.getKeyNode()), "a key must be a scalar");
            }
        }
    }

    /// Aliases of scalars, and long keys with many children, multiply the size of a file.
    private void charge(String text) {
        expandedChars += text.length();
        if (expandedChars > MAX_EXPANDED_CHARS) {
            throw new YamlEngineException(
                    "the file expands to more than " + MAX_EXPANDED_CHARS + " characters");
        }
    }

    private void readValue(String key, Node node) {
        charge(key);
        switch (node) {
            case MappingNode nested -> readMapping(nested, key + ".");
            case ScalarNode scalar -> {
                charge(scalar.getValue());
                emit(key, scalar.getValue(), node);
            }
            case SequenceNode sequence -> {
                List<String> entries = new ArrayList<>();
                for (Node entry : sequence.getValue()) {
                    if (entry instanceof ScalarNode scalar) {
                        charge(scalar.getValue());
                        entries.add(scalar.getValue());
                    } else {
                        charge(key);
                        report(key, line(entry), key + " takes a list of plain values");
                    }
                }
                emit(key, String.join(",", entries), node);
            }
            default -> report(key, line(node), "aliases are not supported");
        }
    }

    /// Nested and dotted keys both end up here, so duplicates across the two styles are detected.
    private void emit(String key, String text, Node node) {
        Integer first = lines.putIfAbsent(key, line(node));
        if (first == null) {
            sink.accept(key, text, origin(line(node)));
        } else {
            report(key, line(node), key + " is set twice, on line " + first + " and here");
        }
    }

    private void report(String key, int line, String message) {
        problems.add(new ConfigProblem(key, origin(line), message));
    }

    private ConfigOrigin origin(int line) {
        return new ConfigOrigin(Layer.FILE, line == 0 ? file.toString() : file + ":" + line);
    }

    private static int line(Node node) {
        return node.getStartMark().map(Mark::getLine).orElse(-1) + 1;
    }
}
