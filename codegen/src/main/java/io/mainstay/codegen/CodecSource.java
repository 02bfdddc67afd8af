package io.mainstay.codegen;

import io.mainstay.codegen.Layout.Constant;
import io.mainstay.codegen.Layout.Custom;
import io.mainstay.codegen.Layout.Field;
import io.mainstay.codegen.Layout.Mapping;
import io.mainstay.codegen.Layout.Named;
import io.mainstay.codegen.Layout.Optional;
import io.mainstay.codegen.Layout.Repeated;
import io.mainstay.codegen.Layout.Scalar;
import io.mainstay.codegen.Layout.Struct;
import io.mainstay.codegen.Layout.Union;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Writes the Java source of one codec. Each composite layout becomes up to three static methods:
/// write, read and level. In them, `value` is the value, `out` the writer and `in` the reader.
final class CodecSource {

    private record MethodKey(String verb, Layout layout) {}

    private final Format format;
    private final Map<MethodKey, String> methodNames = new HashMap<>();
    private final StringBuilder methods = new StringBuilder();

    CodecSource(Format format) {
        this.format = format;
    }

    /// @param name the qualified name of the class
    String generate(String name) {
        Layout root = format.root();
        int dot = name.lastIndexOf('.');
        return """
        package %1$s;

        import io.mainstay.common.*;

        /** Generated from the declaration of {@link %3$s}. */
        @SuppressWarnings({"unchecked", "cast"})
        public final class %2$s implements io.mainstay.common.codec.FieldCodec<%3$s> {
            @Override public void write(FieldWriter out, %3$s value) { %4$s }
            @Override public %3$s read(FieldReader in) { return %5$s; }
            @Override public int levelOf(%3$s value) { return %6$s; }
            @Override public boolean isOpenEnded() { return %7$s; }
        %8$s}
        """
                .formatted(
                        name.substring(0, dot),
                        name.substring(dot + 1),
                        root.type(),
                        write(root, "value"),
                        read(root),
                        level(root, "value"),
                        format.isOpenEnded(root),
                        methods);
    }

    /// Returns the name of a method, and generates it at its first use.
    ///
    /// @param signature with `%s` for the name
    private String method(String verb, Layout layout, String signature, Supplier<String> body) {
        MethodKey key = new MethodKey(verb, layout);
        String name = methodNames.get(key);
        if (name == null) {
            name = verb + layout.type().replaceAll("\\w+\\.|\\W", "") + "_" + methodNames.size();
            methodNames.put(key, name);
            String method =
                    "private static %s {\n%s}"
                            .formatted(signature.formatted(name), body.get().indent(4));
            methods.append('\n').append(method.indent(4));
        }
        return name;
    }

    /// Returns the statement that writes a value.
    private String write(Layout layout, String value) {
        return switch (layout) {
            case Scalar scalar -> scalar.write().formatted(value) + ";";
            case Custom custom -> "%s.write(out, %s);".formatted(custom.codec(), value);
            case Constant _ -> "out.number(%s.number());".formatted(value);
            default -> {
                String signature = "void %s(FieldWriter out, " + layout.type() + " value)";
                String name = method("write", layout, signature, () -> writeBody(layout));
                yield "%s(out, %s);".formatted(name, value);
            }
        };
    }

    private String writeBody(Layout layout) {
        return switch (layout) {
            case Optional optional ->
                    "out.flag(value != null);\nif (value != null) "
                            + write(optional.value(), "value");
            case Repeated(var _, Layout element, boolean isSet) ->
                    "out.count(value.size());\nfor (var each : %s) %s"
                            .formatted(
                                    isSet
                                            ? "new java.util.TreeSet<>((java.util.Collection<%s>) value)"
                                                    .formatted(element.type())
                                            : "value",
                                    write(element, "each"));
            case Mapping(var _, Layout key, Layout value, boolean isSequenced) ->
                    """
                    out.count(value.size());
                    for (var each : %s.entrySet()) {
                        %s
                        %s
                    }\
                    """
                            .formatted(
                                    isSequenced ? "value" : "FieldWriter.inKeyOrder(value)",
                                    write(key, "each.getKey()"),
                                    write(value, "each.getValue()"));
            case Named named ->
                    switch (format.definitionOf(named)) {
                        case Struct struct -> writeFields(struct);
                        case Union union ->
                                forEachVariant(union, variant -> write(variant, "each"));
                    };
            case Scalar _, Custom _, Constant _ -> write(layout, "value");
        };
    }

    /// A chain of `instanceof`, because the first use of a pattern switch costs milliseconds.
    private static String forEachVariant(Union union, Function<Named, String> statement) {
        return union.variants().stream()
                        .map(
                                variant ->
                                        "if (value instanceof %s each) { %s }\nelse "
                                                .formatted(
                                                        variant.type(), statement.apply(variant)))
                        .collect(Collectors.joining())
                + "{ throw new NullPointerException(); }";
    }

    private String writeFields(Struct struct) {
        if (!struct.codec().isEmpty()) {
            return struct.codec() + ".write(out, value);";
        }
        StringBuilder body = new StringBuilder();
        struct.tags().forEach(tag -> body.append("out.number(%d);\n".formatted(tag)));
        List<Field> fields = struct.fields();
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            if (field.isAppended()) {
                String areEmpty =
                        fields.subList(i, fields.size()).stream()
                                .map(CodecSource::isEmpty)
                                .collect(Collectors.joining(" && "));
                body.append("if (%s) return;\n".formatted(areEmpty));
            }
            body.append(write(field.layout(), valueOf(field))).append('\n');
        }
        return body.toString();
    }

    private static String valueOf(Field field) {
        return "value." + field.name() + "()";
    }

    private static String isEmpty(Field field) {
        return "java.util.Objects.deepEquals(%s, %s)"
                .formatted(valueOf(field), emptyValue(field.layout()));
    }

    private static String emptyValue(Layout layout) {
        return switch (layout) {
            case Scalar scalar -> scalar.empty();
            case Repeated repeated ->
                    repeated.isSet()
                            ? "java.util.Collections.emptySortedSet()"
                            : "java.util.List.of()";
            case Mapping _ -> "java.util.Collections.emptySortedMap()";
            case Optional _, Named _, Custom _, Constant _ -> "null";
        };
    }

    /// Returns the expression that reads a value.
    private String read(Layout layout) {
        return switch (layout) {
            case Scalar scalar -> scalar.read();
            case Custom custom -> custom.codec() + ".read(in)";
            case Constant _ -> "NumberedEnum.of(%s.class, in.number())".formatted(layout.type());
            case Optional optional -> "(in.flag() ? %s : null)".formatted(read(optional.value()));
            default ->
                    method(
                                    "read",
                                    layout,
                                    layout.type() + " %s(FieldReader in)",
                                    () -> readBody(layout))
                            + "(in)";
        };
    }

    private String readBody(Layout layout) {
        return switch (layout) {
            case Repeated(String type, Layout element, boolean isSet) ->
                    """
                    Object[] all = new Object[in.count(%d)];
                    for (int i = 0; i < all.length; i++) all[i] = %s;
                    return (%s) (Object) %s;\
                    """
                            .formatted(
                                    format.minBytes(element),
                                    read(element),
                                    type,
                                    isSet
                                            ? "new java.util.TreeSet<>(java.util.List.of(all))"
                                            : "java.util.List.of(all)");
            case Mapping(String type, Layout key, Layout value, boolean isSequenced) ->
                    """
                    %s all = new java.util.%s<>();
                    for (int left = in.count(%d); left > 0; left--) all.put(%s, %s);
                    return all;\
                    """
                            .formatted(
                                    type,
                                    isSequenced ? "LinkedHashMap" : "TreeMap",
                                    format.minBytes(key) + format.minBytes(value),
                                    read(key),
                                    read(value));
            case Named named ->
                    switch (format.definitionOf(named)) {
                        case Union union -> readTagged(named, union.variants());
                        case Struct struct ->
                                struct.tags().isEmpty()
                                        ? readFields(named, struct)
                                        : readTagged(named, List.of(named));
                    };
            case Scalar _, Custom _, Constant _, Optional _ -> "return " + read(layout) + ";";
        };
    }

    private String readTagged(Named named, List<Named> variants) {
        StringBuilder body = new StringBuilder("long tag = in.number();\n");
        body.append("switch (tag == (int) tag ? (int) tag : Integer.MIN_VALUE) {\n");
        for (Named variant : variants) {
            Struct struct = (Struct) format.definitionOf(variant);
            String signature = variant.type() + " %s(FieldReader in)";
            String value =
                    struct.codec().isEmpty()
                            ? method(
                                            "fieldsOf",
                                            variant,
                                            signature,
                                            () -> readFields(variant, struct))
                                    + "(in)"
                            : struct.codec() + ".read(in, (int) tag)";
            struct.tags().forEach(tag -> body.append("    case %d:\n".formatted(tag)));
            body.append("        return %s;\n".formatted(value));
        }
        return body
                + "}\nthrow new Check.InvariantViolation(\"%s has no tag \" + tag);"
                        .formatted(named.type());
    }

    private String readFields(Named named, Struct struct) {
        StringBuilder body = new StringBuilder();
        for (Field field : struct.fields()) {
            String value = read(field.layout());
            if (field.isAppended()) {
                value = "in.hasMore() ? %s : %s".formatted(value, emptyValue(field.layout()));
            }
            body.append("%s %s_ = %s;\n".formatted(field.layout().type(), field.name(), value));
        }
        String arguments =
                struct.components().stream()
                        .map(name -> name + "_")
                        .collect(Collectors.joining(", "));
        return body + "return new %s(%s);".formatted(named.type(), arguments);
    }

    /// Returns the expression for the format level of a value.
    private String level(Layout layout, String value) {
        if (!format.hasLevel(layout)) {
            return "0";
        }
        String signature = "int %s(" + layout.type() + " value)";
        Supplier<String> body = () -> "int level = 0;\n" + levelBody(layout) + "\nreturn level;";
        return "%s(%s)".formatted(method("levelOf", layout, signature, body), value);
    }

    private static String raiseTo(Object level) {
        return level.toString().equals("0") ? "" : "level = Math.max(level, " + level + ");";
    }

    private String levelBody(Layout layout) {
        return switch (layout) {
            case Scalar _ -> "";
            case Custom custom ->
                    raiseTo(custom.level())
                            + (custom.isLeveled() ? raiseTo("value.requiredLevel()") : "");
            case Constant(String type, Map<String, Integer> levels) ->
                    levels.entrySet().stream()
                            .map(
                                    each ->
                                            "if (value == %s.%s) level = %d;"
                                                    .formatted(
                                                            type, each.getKey(), each.getValue()))
                            .collect(Collectors.joining("\n"));
            case Optional optional ->
                    "if (value != null) " + raiseTo(level(optional.value(), "value"));
            case Repeated repeated ->
                    "for (var each : value) " + raiseTo(level(repeated.element(), "each"));
            case Mapping mapping ->
                    "for (var each : value.entrySet()) { %s %s }"
                            .formatted(
                                    raiseTo(level(mapping.key(), "each.getKey()")),
                                    raiseTo(level(mapping.value(), "each.getValue()")));
            case Named named ->
                    switch (format.definitionOf(named)) {
                        case Struct struct -> levelOfFields(struct);
                        case Union union ->
                                raiseTo(union.level())
                                        + "\n"
                                        + forEachVariant(
                                                union, variant -> raiseTo(level(variant, "each")));
                    };
        };
    }

    private String levelOfFields(Struct struct) {
        StringBuilder body = new StringBuilder(raiseTo(struct.level()));
        if (struct.isLeveled()) {
            body.append('\n').append(raiseTo("value.requiredLevel()"));
        }
        for (Field field : struct.fields()) {
            if (field.level() > 0) {
                body.append("\nif (!%s) %s".formatted(isEmpty(field), raiseTo(field.level())));
            }
            if (format.hasLevel(field.layout())) {
                body.append('\n').append(raiseTo(level(field.layout(), valueOf(field))));
            }
        }
        return body.toString();
    }
}
