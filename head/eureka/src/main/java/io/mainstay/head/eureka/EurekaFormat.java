package io.mainstay.head.eureka;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView.Kind;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// The four response formats that a client can request: JSON or XML, full or compact.
enum EurekaFormat {
    JSON("application/json", false),
    JSON_COMPACT("application/json", true),
    XML("application/xml", false),
    XML_COMPACT("application/xml", true);

    private static final String COMPACT_HEADER = "X-Eureka-Accept";

    final String contentType;
    private final boolean compact;
    private final byte[] addedTail;
    private final byte[] modifiedTail;
    private final byte[] deletedTail;

    EurekaFormat(String contentType, boolean compact) {
        this.contentType = contentType;
        this.compact = compact;
        boolean json = contentType.endsWith("json");
        this.addedTail = json ? InstanceJsonWriter.tail("ADDED") : InstanceXmlWriter.tail("ADDED");
        this.modifiedTail =
                json ? InstanceJsonWriter.tail("MODIFIED") : InstanceXmlWriter.tail("MODIFIED");
        this.deletedTail =
                json ? InstanceJsonWriter.tail("DELETED") : InstanceXmlWriter.tail("DELETED");
    }

    /// Selects JSON only if `Accept` requests it. As in Eureka, a missing header means XML.
    static EurekaFormat negotiate(MultiMap headers) {
        boolean json = headerContains(headers.get(HttpHeaders.ACCEPT), "json");
        String compact = headers.get(COMPACT_HEADER);
        if (compact != null && compact.equalsIgnoreCase("compact")) {
            return json ? JSON_COMPACT : XML_COMPACT;
        }
        return json ? JSON : XML;
    }

    static boolean headerContains(@Nullable String header, String token) {
        return header != null && header.toLowerCase(Locale.ROOT).contains(token);
    }

    boolean isJson() {
        return this == JSON || this == JSON_COMPACT;
    }

    boolean isCompact() {
        return compact;
    }

    byte[] encode(RegisteredInstance instance) {
        return isJson()
                ? InstanceJsonWriter.encode(instance, compact)
                : InstanceXmlWriter.encode(instance, compact);
    }

    byte[] tail(Kind kind) {
        return switch (kind) {
            case ADDED -> addedTail;
            case MODIFIED -> modifiedTail;
            case DELETED -> deletedTail;
        };
    }

    /// Encodes a string for this format: as a quoted JSON string, or XML-escaped.
    byte[] encodeString(String text) {
        return isJson()
                ? InstanceJsonWriter.quote(text)
                : InstanceXmlWriter.escape(text).getBytes(StandardCharsets.UTF_8);
    }
}
