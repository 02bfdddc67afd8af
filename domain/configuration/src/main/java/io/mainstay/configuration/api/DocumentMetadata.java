package io.mainstay.configuration.api;

/// The attributes of a document, which the domain stores without interpreting them. An absent one is
/// empty.
///
/// @param type such as `yaml`, `properties`, `json` or `text`
/// @param tags comma-separated
/// @param encryptedDataKey the key of a content that a Nacos client has encrypted; a secret
public record DocumentMetadata(
        String type, String description, String application, String tags, String encryptedDataKey) {
    public static final DocumentMetadata NONE = ofType("");

    public static DocumentMetadata ofType(String type) {
        return new DocumentMetadata(type, "", "", "", "");
    }

    /// Fills the empty attributes from `previous`, except the key, which belongs to one content.
    public DocumentMetadata inherit(DocumentMetadata previous) {
        return new DocumentMetadata(
                type.isEmpty() ? previous.type : type,
                description.isEmpty() ? previous.description : description,
                application.isEmpty() ? previous.application : application,
                tags.isEmpty() ? previous.tags : tags,
                encryptedDataKey);
    }

    @Override
    public String toString() {
        return "DocumentMetadata[type=" + type + "]";
    }
}
