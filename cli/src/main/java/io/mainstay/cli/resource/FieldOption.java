package io.mainstay.cli.resource;

import picocli.CommandLine.Model.OptionSpec;

/// An option of `create` and `update` that sets one field of the request body.
///
/// @param name such as `--max-length`
/// @param type `String`, `Long`, `Boolean`, or `List` for a repeatable option with strings
public record FieldOption(
        String name,
        String label,
        String field,
        Class<?> type,
        boolean isRequired,
        String description) {

    /// An option that `create` requires.
    public static FieldOption required(
            String name, String label, String field, Class<?> type, String description) {
        return new FieldOption(name, label, field, type, true, description);
    }

    public static FieldOption optional(
            String name, String label, String field, Class<?> type, String description) {
        return new FieldOption(name, label, field, type, false, description);
    }

    OptionSpec toSpec(boolean isCreate) {
        OptionSpec.Builder option =
                OptionSpec.builder(name)
                        .paramLabel(label)
                        .type(type)
                        .required(isCreate && isRequired)
                        .description(description);
        if (type == Boolean.class) {
            // `update` must be able to turn it off.
            option.arity("1");
        }
        return option.build();
    }
}
