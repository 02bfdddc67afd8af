package io.mainstay.cli.resource;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// An option or a positional parameter that sets one field of the request body, or one query parameter.
///
/// @param name such as `--max-length`; empty for a positional parameter
/// @param field `a.b` is the entry `b` of the field `a`, which an earlier option sets
/// @param type `String`, `Integer`, `Long`, `Boolean`, or `List` for a repeatable option with strings
/// @param defaultValue `null` to omit the field
/// @param converter turns the parsed value into that of the field
public record FieldOption(
        String name,
        String label,
        String field,
        Class<?> type,
        boolean isRequired,
        String description,
        @Nullable Object defaultValue,
        @Nullable UnaryOperator<Object> converter) {

    /// An option that `create` requires.
    public static FieldOption required(
            String name, String label, String field, Class<?> type, String description) {
        return new FieldOption(name, label, field, type, true, description, null, null);
    }

    public static FieldOption optional(
            String name, String label, String field, Class<?> type, String description) {
        return new FieldOption(name, label, field, type, false, description, null, null);
    }

    /// A positional parameter that follows the resource's keys.
    public static FieldOption parameter(
            String label, String field, Class<?> type, String description) {
        return required("", label, field, type, description);
    }

    /// An option without a value, which sets its field to true.
    public static FieldOption flag(String name, String field, String description) {
        return new FieldOption(name, "", field, boolean.class, false, description, false, null);
    }

    /// An option without a value, which sets its field to false.
    public static FieldOption negatingFlag(String name, String field, String description) {
        return new FieldOption(
                name, "", field, boolean.class, false, description, false, Boolean.FALSE::equals);
    }

    /// A repeatable `KEY=VALUE` option, whose field is an object.
    @SuppressWarnings("unchecked") // toSpec declares the types of the entries.
    public static FieldOption entries(
            String name,
            String label,
            String field,
            Function<Map<String, String>, Object> parser,
            String description) {
        return new FieldOption(
                name,
                label,
                field,
                Map.class,
                false,
                description,
                Map.of(),
                value -> parser.apply((Map<String, String>) value));
    }

    public FieldOption withDefault(Object value) {
        return new FieldOption(name, label, field, type, isRequired, description, value, converter);
    }

    public FieldOption withRequired(boolean required) {
        return new FieldOption(
                name, label, field, type, required, description, defaultValue, converter);
    }

    /// Returns the value of the field.
    ///
    /// @param parsed `null` if the option was omitted
    @Nullable Object convert(@Nullable Object parsed) {
        Object value = parsed == null ? defaultValue : parsed;
        return value == null || converter == null ? value : converter.apply(value);
    }

    /// @param index the position, if this is a parameter
    ArgSpec toSpec(int index) {
        if (name.isEmpty()) {
            return PositionalParamSpec.builder()
                    .index(Integer.toString(index))
                    .arity("1")
                    .required(true)
                    .type(type)
                    .paramLabel(label)
                    .description(description)
                    .build();
        }
        OptionSpec.Builder option =
                OptionSpec.builder(name).type(type).required(isRequired).description(description);
        if (type == boolean.class) {
            return option.initialValue(false).build();
        }
        if (type == Map.class) {
            option.auxiliaryTypes(String.class, String.class);
        }
        // A `Boolean` takes a value too, because `update` must be able to turn it off.
        return option.paramLabel(label).arity("1").build();
    }
}
