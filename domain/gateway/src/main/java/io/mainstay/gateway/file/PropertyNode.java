package io.mainstay.gateway.file;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.gateway.clause.BadClauseException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/// A property name with all entries at and below it, bound by the rules of Spring's `Binder`.
///
/// - Names are relaxed: `default-filters`, `defaultFilters` and `DEFAULT_FILTERS` are the same.
/// - A later document overrides a value, adds to a map, and replaces a list as a whole.
/// - A single value with commas is a list.
///
/// Where Spring would silently drop an entry, the file is rejected. Placeholders are resolved when
/// a value is read, so those of other keys need no value.
final class PropertyNode {

    private static final Pattern INDEX = Pattern.compile("\\d{1,9}");
    private static final Pattern SIMPLE = Pattern.compile("[\\w-]+");

    /// @param offset the position in the entry's key just after this property's name
    private record Cursor(PropertyEntry entry, int document, int offset) {
        boolean isAtEnd() {
            return offset == entry.key().length();
        }
    }

    private final String name;
    private final boolean bracketed;
    private final PlaceholderResolver placeholders;
    private final FileDiagnostics diagnostics;

    /// Ordered by document, last document first, and in file order within a document.
    private final List<Cursor> cursors = new ArrayList<>(2);

    private @Nullable Map<String, PropertyNode> byName;

    private PropertyNode(
            String name,
            boolean bracketed,
            PlaceholderResolver placeholders,
            FileDiagnostics diagnostics) {
        this.name = name;
        this.bracketed = bracketed;
        this.placeholders = placeholders;
        this.diagnostics = diagnostics;
    }

    /// @param documents in file order
    static PropertyNode root(
            List<List<PropertyEntry>> documents,
            PlaceholderResolver placeholders,
            FileDiagnostics diagnostics) {
        PropertyNode root = new PropertyNode("", false, placeholders, diagnostics);
        for (int document = documents.size() - 1; document >= 0; document--) {
            // A repeated key keeps its first position and its last value.
            Map<String, PropertyEntry> distinct = new LinkedHashMap<>();
            documents.get(document).forEach(entry -> distinct.put(entry.key(), entry));
            for (PropertyEntry entry : distinct.values()) {
                root.cursors.add(new Cursor(entry, document, 0));
            }
        }
        return root;
    }

    /// Normalizes a name for comparison: keeps its letters, digits and dots, in lower case.
    static String uniform(String name) {
        // Most names are uniform already, and each key passes here several times.
        if (isUniform(name)) {
            return name;
        }
        StringBuilder uniform = new StringBuilder(name.length());
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '.' || Character.isLetterOrDigit(c)) {
                uniform.append(Character.toLowerCase(c));
            }
        }
        return uniform.toString();
    }

    private static boolean isUniform(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c != '.' && !Character.isLowerCase(c) && !Character.isDigit(c)) {
                return false;
            }
        }
        return true;
    }

    /// The last element of the name, as written and without brackets.
    String name() {
        return name;
    }

    boolean isBracketed() {
        return bracketed;
    }

    boolean exists() {
        return !cursors.isEmpty();
    }

    /// The full name, as written.
    String key() {
        return exists()
                ? cursors.getFirst().entry.key().substring(0, cursors.getFirst().offset)
                : name;
    }

    int line() {
        return exists() ? cursors.getFirst().entry.line() : 0;
    }

    /// Returns the property at a dotted path below this one; it may not [exist][#exists].
    PropertyNode child(String path) {
        PropertyNode node = this;
        for (String element : path.split("\\.", -1)) {
            PropertyNode next = node.byName().get(uniform(element));
            node =
                    next != null
                            ? next
                            : new PropertyNode(element, false, placeholders, diagnostics);
        }
        return node;
    }

    List<PropertyNode> children() {
        return List.copyOf(byName().values());
    }

    /// Returns the children with names compared exactly, for the names of clients.
    List<PropertyNode> exactChildren() {
        return List.copyOf(group(true).values());
    }

    /// Frees the cached children, so that a long list is not held in memory as a whole tree.
    void release() {
        byName = null;
    }

    private Map<String, PropertyNode> byName() {
        Map<String, PropertyNode> cached = byName;
        if (cached == null) {
            cached = group(false);
            byName = cached;
        }
        return cached;
    }

    private Map<String, PropertyNode> group(boolean exact) {
        Map<String, PropertyNode> groups = new LinkedHashMap<>();
        for (Cursor cursor : cursors) {
            if (cursor.isAtEnd()) {
                continue;
            }
            String key = cursor.entry.key();
            int from = cursor.offset;
            while (from < key.length() && key.charAt(from) == '.') {
                from++;
            }
            int close = key.startsWith("[", from) ? closingBracket(key, from) : -1;
            boolean brackets = close > 0;
            int end = brackets ? close + 1 : endOfElement(key, from);
            String element = brackets ? key.substring(from + 1, close) : key.substring(from, end);
            boolean literal = exact || (brackets && !SIMPLE.matcher(element).matches());
            groups.computeIfAbsent(
                            literal ? "[" + element : uniform(element),
                            _ -> new PropertyNode(element, brackets, placeholders, diagnostics))
                    .cursors
                    .add(new Cursor(cursor.entry, cursor.document, end));
        }
        return groups;
    }

    private static int closingBracket(String key, int from) {
        int depth = 0;
        for (int i = from; i < key.length(); i++) {
            depth += key.charAt(i) == '[' ? 1 : key.charAt(i) == ']' ? -1 : 0;
            if (depth == 0) {
                return i;
            }
        }
        return -1;
    }

    private static int endOfElement(String key, int from) {
        int end = Math.min(from + 1, key.length());
        while (end < key.length() && key.charAt(end) != '.' && key.charAt(end) != '[') {
            end++;
        }
        return end;
    }

    private @Nullable PropertyEntry entry() {
        Cursor found = null;
        for (Cursor cursor : cursors) {
            if (!cursor.isAtEnd()) {
                continue;
            }
            if (found == null) {
                found = cursor;
            } else if (cursor.document == found.document
                    && !cursor.entry.value().equals(found.entry.value())) {
                diagnostics.problem(
                        cursor.entry.line(),
                        "%s is already set as %s in line %d: remove one of them"
                                .formatted(
                                        cursor.entry.key(), found.entry.key(), found.entry.line()));
            }
        }
        return found == null ? null : found.entry;
    }

    /// Whether there is a value that is not blank at exactly this name.
    boolean hasValue() {
        return !unresolved().isBlank();
    }

    /// Returns the value with its placeholders left in, or "".
    String unresolved() {
        PropertyEntry entry = entry();
        return entry == null ? "" : entry.value();
    }

    /// Returns the value at exactly this name with its placeholders resolved, or "".
    String value() {
        PropertyEntry entry = entry();
        if (entry == null) {
            return "";
        }
        if (!entry.value().isEmpty() && !entry.value().equalsIgnoreCase(entry.rawValue())) {
            diagnostics.note(
                    entry.line(),
                    "Spring reads %s as %s, and so does the gateway; quote it to keep the text"
                            .formatted(entry.rawValue(), entry.value()));
        }
        return resolve(entry, entry.value(), false);
    }

    /// Returns the value without YAML conversion or Maven token replacement, for credentials.
    String verbatim() {
        PropertyEntry entry = entry();
        return entry == null || entry.value().isEmpty()
                ? ""
                : resolve(entry, entry.rawValue(), true);
    }

    private String resolve(PropertyEntry entry, String text, boolean credential) {
        try {
            return credential
                    ? placeholders.resolveAll(text)
                    : placeholders.resolveMavenTokens(placeholders.resolve(text));
        } catch (BadClauseException unresolved) {
            diagnostics.problem(entry.line(), String.valueOf(unresolved.getMessage()));
            // A harmless substitute, so that the rest of the file can be checked.
            boolean isAddress = text.startsWith("${") && name.matches("(?i)ur[il]");
            return (isAddress ? "http://" : "") + text.replaceAll("\\$\\{[^}$]*}", "1");
        }
    }

    /// Returns the stripped value of a property that must be a single value.
    String text(String defaultValue) {
        if (!byName().isEmpty()) {
            diagnostics.problem(line(), key() + " must be a single value, not a list or a map");
        }
        String value = value().strip();
        return value.isEmpty() ? defaultValue : value;
    }

    boolean flag(boolean defaultValue) {
        String text = text("");
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "" -> defaultValue;
            case "true", "on", "yes", "1" -> true;
            case "false", "off", "no", "0" -> false;
            default -> {
                diagnostics.problem(line(), key() + " is '" + text + "', allowed: true or false");
                yield defaultValue;
            }
        };
    }

    /// Returns this property as defined by the last document that mentions it.
    PropertyNode lastDocument() {
        if (!exists() || cursors.getFirst().document == cursors.getLast().document) {
            return this;
        }
        PropertyNode last = new PropertyNode(name, bracketed, placeholders, diagnostics);
        int document = cursors.getFirst().document;
        cursors.stream().filter(cursor -> cursor.document == document).forEach(last.cursors::add);
        return last;
    }

    /// Returns the indexed elements of a list. A list written as one value has none: read
    /// `lastDocument().value()`.
    List<PropertyNode> elements() {
        PropertyNode list = lastDocument();
        List<PropertyNode> elements = new ArrayList<>();
        for (PropertyNode child : list.children()) {
            if (child.isIndex()) {
                elements.add(child);
            } else {
                diagnostics.problem(
                        child.line(),
                        "%s must be a list, but has the key '%s': begin each element with '- ', or write %s[0]"
                                .formatted(key(), child.name, name));
            }
        }
        if (!elements.isEmpty() && list.entry() != null) {
            diagnostics.problem(
                    line(), key() + " is set both as one value and as a list: remove one of them");
        }
        elements.sort(Comparator.comparingInt(PropertyNode::index));
        if (!elements.isEmpty() && elements.getLast().index() != elements.size() - 1) {
            String gap = key() + " skips an index, which Spring rejects";
            if (list.cursors.size() < cursors.size()) {
                diagnostics.problem(line(), gap + ": a later document must repeat the whole list");
            } else {
                diagnostics.note(line(), gap + "; all elements are used, in order");
            }
        }
        return elements;
    }

    private boolean isIndex() {
        return INDEX.matcher(name).matches();
    }

    /// The position of a list element.
    int index() {
        return Integer.parseInt(name);
    }

    /// Returns a list of strings, written as elements or with commas; blanks are dropped.
    List<String> texts() {
        List<String> values = new ArrayList<>(List.of(lastDocument().value()));
        elements().forEach(element -> values.add(element.text("")));
        return values.stream()
                .flatMap(value -> List.of(value.split(",", -1)).stream())
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    /// Returns all properties below this one that have a value, by relative name:
    /// `backoff.factor`, `statuses[0]`.
    SequencedMap<String, PropertyNode> leaves() {
        SequencedMap<String, PropertyNode> leaves = new LinkedHashMap<>();
        Deque<Map.Entry<String, PropertyNode>> pending = new ArrayDeque<>();
        children().forEach(child -> pending.add(Map.entry(child.name, child)));
        while (!pending.isEmpty()) {
            String path = pending.getFirst().getKey();
            PropertyNode next = pending.removeFirst().getValue();
            if (next.children().stream().anyMatch(PropertyNode::isListElement)) {
                next = next.lastDocument();
            }
            if (next.hasValue() || (next.entry() != null && next.byName().isEmpty())) {
                leaves.put(path, next);
            }
            for (PropertyNode child : next.children().reversed()) {
                String step = child.isListElement() ? "[" + child.name + "]" : "." + child.name;
                pending.addFirst(Map.entry(path + step, child));
            }
        }
        return leaves;
    }

    /// Returns [#leaves], and this property first if it has a value.
    List<PropertyNode> values() {
        List<PropertyNode> values = new ArrayList<>(hasValue() ? List.of(this) : List.of());
        leaves().values().stream().filter(PropertyNode::hasValue).forEach(values::add);
        return values;
    }

    private boolean isListElement() {
        return isIndex() && (bracketed || byName().isEmpty());
    }
}
