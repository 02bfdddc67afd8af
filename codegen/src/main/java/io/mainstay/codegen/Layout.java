package io.mainstay.codegen;

import java.util.List;
import java.util.Map;

/// How the values of one Java type are encoded.
sealed interface Layout {

    /// The type as it is written in Java source, without annotations.
    String type();

    /// A value that takes one call of `FieldWriter` and one of `FieldReader`.
    ///
    /// @param write the statement, with `%s` for the value
    /// @param read the expression
    /// @param empty the Java expression of the zero or empty value
    record Scalar(String type, String write, String read, String empty) implements Layout {}

    /// A value that a hand-written class encodes.
    record Custom(String type, String codec, int level, boolean isLeveled) implements Layout {}

    /// @param levels the format level of those constants that have one, by name
    record Constant(String type, Map<String, Integer> levels) implements Layout {}

    /// A flag, and the value if it is not null.
    record Optional(String type, Layout value) implements Layout {}

    /// @param isSet whether the elements are sorted and distinct
    record Repeated(String type, Layout element, boolean isSet) implements Layout {}

    /// @param isSequenced whether the entries keep their order instead of being sorted
    record Mapping(String type, Layout key, Layout value, boolean isSequenced) implements Layout {}

    /// A record or sealed interface, whose [Definition] is looked up because it may contain itself.
    record Named(String type) implements Layout {}

    /// The layout of a record or of a sealed interface.
    sealed interface Definition {

        /// The value of its `@Since`, or 0.
        int level();
    }

    /// @param tags empty if it has none
    /// @param fields in the order of the encoding; empty if there is a `codec`
    /// @param components the names of the constructor's parameters
    /// @param codec the hand-written codec of a tagged record, or empty
    /// @param isLeveled whether it computes a format level itself
    record Struct(
            int level,
            List<Integer> tags,
            List<Field> fields,
            List<String> components,
            String codec,
            boolean isLeveled)
            implements Definition {}

    /// @param level the format level of an appended field that is not empty, or 0
    record Field(String name, Layout layout, boolean isAppended, int level) {}

    record Union(int level, List<Named> variants) implements Definition {}
}
