package io.mainstay.codegen;

import io.mainstay.codegen.Layout.Constant;
import io.mainstay.codegen.Layout.Custom;
import io.mainstay.codegen.Layout.Definition;
import io.mainstay.codegen.Layout.Field;
import io.mainstay.codegen.Layout.Mapping;
import io.mainstay.codegen.Layout.Named;
import io.mainstay.codegen.Layout.Optional;
import io.mainstay.codegen.Layout.Repeated;
import io.mainstay.codegen.Layout.Scalar;
import io.mainstay.codegen.Layout.Struct;
import io.mainstay.codegen.Layout.Union;
import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Appended;
import io.mainstay.common.codec.Biased;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.FieldOrder;
import io.mainstay.common.codec.Leveled;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.RecordComponentElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.MirroredTypeException;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.Types;

/// Derives the [Format] of one `@Encoded` type from its declaration.
final class FormatParser {

    private final Types types;
    private final Set<Named> started = new HashSet<>();
    private final Map<Named, Definition> definitions = new LinkedHashMap<>();

    FormatParser(Types types) {
        this.types = types;
    }

    /// @throws InvalidFormatException if the declaration is not a valid format
    Format parse(TypeElement root) {
        Format format = new Format(layoutOf(root.asType(), root.toString()), definitions);
        format.validate();
        return format;
    }

    /// @param field names the field in error messages
    private Layout layoutOf(TypeMirror mirror, String field) {
        String type = sourceOf(mirror);
        if (!isNullable(mirror)) {
            return presentLayoutOf(mirror, field);
        }
        return switch (type) {
            case "java.lang.String" -> scalar(type, "textOrNull", "null");
            case "byte[]" -> scalar(type, "bytesOrNull", "null");
            default -> new Optional(type, presentLayoutOf(mirror, field));
        };
    }

    private Layout presentLayoutOf(TypeMirror mirror, String field) {
        String type = sourceOf(mirror);
        return switch (type) {
            case "long", "java.lang.Long" -> scalar(type, "number", "0L");
            case "int", "java.lang.Integer" -> narrow(type, "int", 0);
            case "short", "byte" -> narrow(type, type, 0);
            case "boolean", "java.lang.Boolean" -> scalar(type, "flag", "false");
            case "java.lang.String" -> scalar(type, "text", "\"\"");
            case "byte[]" -> scalar(type, "bytes", "new byte[0]");
            case "long[]" -> scalar(type, "numbers", "new long[0]");
            case "java.nio.ByteBuffer" -> scalar(type, "slice", "java.nio.ByteBuffer.allocate(0)");
            case "java.util.UUID" -> scalar(type, "uuid", "new java.util.UUID(0, 0)");
            default -> {
                if (mirror instanceof DeclaredType declared) {
                    yield declaredLayoutOf(declared, field);
                }
                throw unsupported(field, type);
            }
        };
    }

    private static Scalar scalar(String type, String method, String empty) {
        return new Scalar(type, "out." + method + "(%s)", "in." + method + "()", empty);
    }

    private static Scalar narrow(String type, String primitive, long bias) {
        String constant = bias == 0 ? "" : bias + "L";
        return new Scalar(
                type,
                bias == 0 ? "out.number(%s)" : "out.number(%s + " + constant + ")",
                "(%s) (in.number()%s)".formatted(primitive, bias == 0 ? "" : " - " + constant),
                "(" + primitive + ") 0");
    }

    private Layout declaredLayoutOf(DeclaredType declared, String field) {
        String type = sourceOf(declared);
        TypeElement element = (TypeElement) declared.asElement();
        List<Layout> arguments =
                declared.getTypeArguments().stream().map(each -> layoutOf(each, field)).toList();
        return switch (element.getQualifiedName().toString()) {
            case "java.util.List" -> new Repeated(type, arguments.getFirst(), false);
            case "java.util.Set", "java.util.SortedSet" ->
                    new Repeated(type, sortable(arguments.getFirst(), field), true);
            case "java.util.Map", "java.util.SortedMap" ->
                    new Mapping(
                            type, sortable(arguments.getFirst(), field), arguments.get(1), false);
            case "java.util.SequencedMap" ->
                    new Mapping(type, arguments.getFirst(), arguments.get(1), true);
            default -> ownLayoutOf(element, field);
        };
    }

    /// Enums are excluded because their natural order is that of their declaration.
    private static Layout sortable(Layout key, String field) {
        if (!key.type().startsWith("java.lang.")) {
            throw new InvalidFormatException(
                    "%s has keys of type %s (allowed: strings and numbers)", field, key.type());
        }
        return key;
    }

    private Layout ownLayoutOf(TypeElement element, String field) {
        String type = element.getQualifiedName().toString();
        String codec = codecOf(element);
        if (!codec.isEmpty() && element.getAnnotation(Tag.class) == null) {
            return new Custom(type, codec, levelOf(element), isA(element.asType(), Leveled.class));
        }
        if (element.getKind() == ElementKind.ENUM && isA(element.asType(), NumberedEnum.class)) {
            Map<String, Integer> levels = new LinkedHashMap<>();
            element.getEnclosedElements().stream()
                    .filter(each -> each.getKind() == ElementKind.ENUM_CONSTANT)
                    .filter(constant -> levelOf(constant) > 0)
                    .forEach(constant -> levels.put(constant.toString(), levelOf(constant)));
            return new Constant(type, levels);
        }
        if (!isRecordOrSealed(element) || !element.getTypeParameters().isEmpty()) {
            throw unsupported(field, type);
        }
        if (element.getModifiers().contains(Modifier.PRIVATE)) {
            throw new InvalidFormatException("%s is private, so its codec cannot use it", type);
        }
        Named named = new Named(type);
        if (started.add(named)) {
            definitions.put(
                    named,
                    element.getKind() == ElementKind.RECORD
                            ? structOf(element, codec)
                            : new Union(levelOf(element), variantsOf(element)));
        }
        return named;
    }

    private static boolean isRecordOrSealed(TypeElement element) {
        return element.getKind() == ElementKind.RECORD
                || (element.getKind() == ElementKind.INTERFACE
                        && element.getModifiers().contains(Modifier.SEALED));
    }

    private List<Named> variantsOf(TypeElement union) {
        List<Named> variants = new ArrayList<>();
        for (TypeMirror permitted : union.getPermittedSubclasses()) {
            TypeElement element = (TypeElement) types.asElement(permitted);
            if (element.getKind() == ElementKind.INTERFACE && isRecordOrSealed(element)) {
                if (levelOf(element) > 0) {
                    throw new InvalidFormatException(
                            "%s is a part of %s: move its @Since to its records", element, union);
                }
                variants.addAll(variantsOf(element));
            } else if (ownLayoutOf(element, union.toString()) instanceof Named variant) {
                variants.add(variant);
            } else {
                throw new InvalidFormatException("%s must be a record with a @Tag", element);
            }
        }
        return variants.stream().distinct().toList();
    }

    private Struct structOf(TypeElement record, String codec) {
        Tag tag = record.getAnnotation(Tag.class);
        List<Integer> tags = tag == null ? List.of() : Arrays.stream(tag.value()).boxed().toList();
        if (tags.size() > 1 && codec.isEmpty()) {
            throw new InvalidFormatException("%s has several tags, so it needs @CodedBy", record);
        }
        Map<String, Field> byName = new LinkedHashMap<>();
        if (codec.isEmpty()) {
            for (RecordComponentElement component : record.getRecordComponents()) {
                byName.put(component.getSimpleName().toString(), fieldOf(record, component));
            }
        }
        FieldOrder order = record.getAnnotation(FieldOrder.class);
        List<String> names = order == null ? List.copyOf(byName.keySet()) : List.of(order.value());
        if (names.size() != byName.size() || !names.containsAll(byName.keySet())) {
            throw new InvalidFormatException(
                    "The @FieldOrder of %s must name each of %s once", record, byName.keySet());
        }
        return new Struct(
                levelOf(record),
                tags,
                names.stream().map(byName::get).toList(),
                List.copyOf(byName.keySet()),
                codec,
                isA(record.asType(), Leveled.class));
    }

    private Field fieldOf(TypeElement record, RecordComponentElement component) {
        String name = component.getSimpleName().toString();
        String field = record + "." + name;
        // Unlike the component, its accessor has type annotations in a class file too.
        TypeMirror mirror = component.getAccessor().getReturnType();
        String type = sourceOf(mirror);
        String codec = codecOf(component);
        Biased bias = component.getAnnotation(Biased.class);
        if (bias != null && !type.equals("int") && !type.equals("long")) {
            throw new InvalidFormatException("%s is @Biased, but is not an int or a long", field);
        }
        Layout layout =
                !codec.isEmpty()
                        ? new Custom(type, codec, 0, isA(mirror, Leveled.class))
                        : bias != null ? narrow(type, type, bias.value()) : layoutOf(mirror, field);
        boolean isAppended = component.getAnnotation(Appended.class) != null;
        if (levelOf(component) > 0 && !isAppended) {
            throw new InvalidFormatException("%s has @Since, so it must be @Appended", field);
        }
        if (isAppended
                && (layout instanceof Named
                        || layout instanceof Constant
                        || layout instanceof Custom)) {
            throw new InvalidFormatException(
                    "%s is @Appended, but has no empty value: make it @Nullable", field);
        }
        return new Field(name, layout, isAppended, levelOf(component));
    }

    private static int levelOf(Element element) {
        Since since = element.getAnnotation(Since.class);
        return since == null ? 0 : since.value();
    }

    /// Returns the class that `@CodedBy` names, or an empty string.
    private String codecOf(Element element) {
        CodedBy codedBy = element.getAnnotation(CodedBy.class);
        try {
            return codedBy == null ? "" : codedBy.value().getName();
        } catch (MirroredTypeException e) {
            // The compiler reports a class literal in this way, because the class is not loaded.
            return sourceOf(e.getTypeMirror());
        }
    }

    private boolean isA(TypeMirror type, Class<?> supertype) {
        return sourceOf(type).equals(supertype.getName())
                || (type instanceof DeclaredType
                        && types.directSupertypes(type).stream()
                                .anyMatch(each -> isA(each, supertype)));
    }

    private static boolean isNullable(TypeMirror mirror) {
        return mirror.getAnnotationMirrors().stream()
                .anyMatch(
                        each ->
                                each.getAnnotationType()
                                        .toString()
                                        .equals(Nullable.class.getName()));
    }

    private String sourceOf(TypeMirror mirror) {
        return switch (mirror.getKind()) {
            case ARRAY -> sourceOf(((ArrayType) mirror).getComponentType()) + "[]";
            case DECLARED -> {
                DeclaredType declared = (DeclaredType) mirror;
                String arguments =
                        declared.getTypeArguments().stream()
                                .map(this::sourceOf)
                                .collect(Collectors.joining(", "));
                yield declared.asElement() + (arguments.isEmpty() ? "" : "<" + arguments + ">");
            }
            case ERROR -> throw new InvalidFormatException("%s is unknown", mirror);
            default -> mirror.toString();
        };
    }

    private static InvalidFormatException unsupported(String field, String type) {
        return new InvalidFormatException(
                "%s has the type %s, which has no encoding: see @Encoded, or use @CodedBy",
                field, type);
    }
}
