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

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// The layout of an `@Encoded` type, with the records and sealed interfaces that it contains.
record Format(Layout root, Map<Named, Definition> definitions) {

    Definition definitionOf(Named named) {
        return Objects.requireNonNull(definitions.get(named));
    }

    /// Returns a lower bound of the encoded size, against which a decoder checks counts.
    int minBytes(Layout layout) {
        if (layout instanceof Named named
                && definitionOf(named) instanceof Struct struct
                && struct.tags().isEmpty()) {
            return struct.fields().stream()
                    .filter(field -> !field.isAppended())
                    .mapToInt(field -> minBytes(field.layout()))
                    .sum();
        }
        return 1;
    }

    /// Whether any value of the layout has a format level.
    boolean hasLevel(Layout layout) {
        return hasLevel(layout, new HashSet<>());
    }

    private boolean hasLevel(Layout layout, Set<Layout> seen) {
        boolean own =
                switch (layout) {
                    case Constant constant -> !constant.levels().isEmpty();
                    case Custom custom -> custom.level() > 0 || custom.isLeveled();
                    case Named named ->
                            switch (definitionOf(named)) {
                                case Union union -> union.level() > 0;
                                case Struct struct ->
                                        struct.level() > 0
                                                || struct.isLeveled()
                                                || struct.fields().stream()
                                                        .anyMatch(field -> field.level() > 0);
                            };
                    default -> false;
                };
        return own
                || (seen.add(layout)
                        && partsOf(layout).stream().anyMatch(part -> hasLevel(part, seen)));
    }

    /// Whether a value may end with an appended field, which is detected by the end of the input.
    boolean isOpenEnded(Layout layout) {
        return isOpenEnded(layout, new HashSet<>());
    }

    private boolean isOpenEnded(Layout layout, Set<Layout> seen) {
        boolean own =
                layout instanceof Named named
                        && definitionOf(named) instanceof Struct struct
                        && struct.fields().stream().anyMatch(Field::isAppended);
        return own
                || (seen.add(layout)
                        && partsOf(layout).stream().anyMatch(part -> isOpenEnded(part, seen)));
    }

    /// Checks that the bytes of every value decode in only one way.
    ///
    /// @throws InvalidFormatException if they do not
    void validate() {
        definitions.forEach(
                (named, definition) -> {
                    switch (definition) {
                        case Struct struct -> validateFields(named, struct.fields());
                        case Union union -> validateTags(named, union);
                    }
                });
    }

    private void validateTags(Named named, Union union) {
        Set<Integer> used = new HashSet<>();
        for (Named variant : union.variants()) {
            List<Integer> tags = ((Struct) definitionOf(variant)).tags();
            if (tags.isEmpty()) {
                throw new InvalidFormatException("%s needs a @Tag", variant.type());
            }
            for (int tag : tags) {
                if (!used.add(tag)) {
                    throw new InvalidFormatException("%s has @Tag(%d) twice", named.type(), tag);
                }
            }
        }
    }

    private void validateFields(Named named, List<Field> fields) {
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            String name = named.type() + "." + field.name();
            validateElements(name, field.layout());
            boolean isLast = i == fields.size() - 1;
            if (!isLast
                    && (isOpenEnded(field.layout())
                            || (field.isAppended() && !fields.get(i + 1).isAppended()))) {
                throw new InvalidFormatException(
                        "%s is or contains an @Appended field, so it must come last", name);
            }
        }
    }

    private void validateElements(String name, Layout layout) {
        if (layout instanceof Named) {
            return;
        }
        for (Layout part : partsOf(layout)) {
            if (!(layout instanceof Optional) && (isOpenEnded(part) || minBytes(part) == 0)) {
                throw new InvalidFormatException(
                        "%s repeats %s, which is empty or has an @Appended field",
                        name, part.type());
            }
            validateElements(name, part);
        }
    }

    private List<? extends Layout> partsOf(Layout layout) {
        return switch (layout) {
            case Scalar _, Custom _, Constant _ -> List.of();
            case Optional optional -> List.of(optional.value());
            case Repeated repeated -> List.of(repeated.element());
            case Mapping mapping -> List.of(mapping.key(), mapping.value());
            case Named named ->
                    switch (definitionOf(named)) {
                        case Union union -> union.variants();
                        case Struct struct -> struct.fields().stream().map(Field::layout).toList();
                    };
        };
    }
}
