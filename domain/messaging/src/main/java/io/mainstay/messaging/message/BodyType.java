package io.mainstay.messaging.message;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.regex.Pattern;

/// The type of a message body, for protocols that distinguish several. It is stored as the content
/// type alone, so a client of any protocol can choose it.
public enum BodyType {
    /// UTF-8.
    TEXT("text/plain"),
    BYTES("application/octet-stream"),
    /// A serialized Java object, which the server never parses.
    OBJECT("application/x-java-serialized-object"),
    /// See [StructuredBody#encodeMap].
    MAP("application/x-jms-map"),
    /// See [StructuredBody#encodeList].
    STREAM("application/x-jms-stream"),
    /// No body.
    EMPTY("application/x-jms-empty");

    private static final List<BodyType> ALL = List.of(values());
    private static final Pattern TEXT_TYPE =
            Pattern.compile(
                    "(text/[^;]+|application/([^;]+\\+)?(json|xml)) *(; *charset=\"?utf-8\"?)?",
                    Pattern.CASE_INSENSITIVE);

    private final String contentType;

    BodyType(String contentType) {
        this.contentType = contentType;
    }

    public String contentType() {
        return contentType;
    }

    /// Returns the type that a content type claims. The body may not be valid for it.
    public static BodyType of(@Nullable String contentType) {
        if (contentType == null) {
            return BYTES;
        }
        for (BodyType type : ALL) {
            if (type.contentType.equals(contentType)) {
                return type;
            }
        }
        return TEXT_TYPE.matcher(contentType).matches() ? TEXT : BYTES;
    }
}
