package io.mainstay.configuration.api;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import org.jspecify.annotations.Nullable;

/// Identifies a document. All parts are case-sensitive. Any key can be read; only a valid one can be
/// written.
///
/// @param name Nacos's `dataId`
@Encoded
public record DocumentKey(String namespace, String group, String name)
        implements Comparable<DocumentKey> {

    public static final FieldCodec<DocumentKey> CODEC = FieldCodec.of(DocumentKey.class);

    public static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    /// Returns an error message, or `null` if the key is valid.
    public @Nullable String validate() {
        if (!NamespaceName.isValid(namespace)) {
            return "Invalid namespace: expected " + NamespaceName.RULE;
        }
        String error = validateName("group", group, DocumentLimits.MAX_GROUP_CHARS);
        return error != null
                ? error
                : validateName("document name", name, DocumentLimits.MAX_NAME_CHARS);
    }

    /// Exports and clients use names as file names, hence the rule about dots.
    static @Nullable String validateName(String field, String value, int maxChars) {
        boolean valid =
                !value.isEmpty()
                        && value.length() <= maxChars
                        && !value.equals(".")
                        && !value.equals("..");
        for (int i = 0; valid && i < value.length(); i++) {
            char c = value.charAt(i);
            valid = Character.isLetterOrDigit(c) || "_.:-".indexOf(c) >= 0;
        }
        return valid
                ? null
                : "Invalid %s: expected 1 to %d letters, digits, '_', '.', ':' or '-', and not '.' or '..'"
                        .formatted(field, maxChars);
    }

    @Override
    public int compareTo(DocumentKey other) {
        int order = namespace.compareTo(other.namespace);
        if (order == 0) {
            order = group.compareTo(other.group);
        }
        return order != 0 ? order : name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return namespace + "/" + group + "/" + name;
    }
}
