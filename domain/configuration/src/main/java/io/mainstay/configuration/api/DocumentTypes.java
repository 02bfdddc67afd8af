package io.mainstay.configuration.api;

import java.util.Locale;

/// Derives the type of a document that has none from its name.
public final class DocumentTypes {

    private DocumentTypes() {}

    public static String effectiveType(DocumentKey key, DocumentMetadata metadata) {
        return metadata.type().isEmpty() ? fromName(key.name()) : metadata.type();
    }

    public static String fromName(String name) {
        int dot = name.lastIndexOf('.');
        String extension = dot < 0 ? "" : name.substring(dot + 1).toLowerCase(Locale.ROOT);
        return switch (extension) {
            case "yml" -> "yaml";
            case "yaml", "properties", "json", "xml", "html", "toml" -> extension;
            default -> "text";
        };
    }
}
