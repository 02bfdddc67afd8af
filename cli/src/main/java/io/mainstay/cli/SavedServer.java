package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/// The address and credentials of one node, saved under a name for later CLI commands.
///
/// @param url its admin address
/// @param token the admin API token, or `null`
/// @param user the user to authenticate as if there is no token, or `null`
/// @param ca a PEM file with the CA of an https node; `null` for the JDK's defaults
public record SavedServer(
        String url, @Nullable String token, @Nullable String user, @Nullable String ca) {

    static SavedServer of(@Nullable Object json) {
        return new SavedServer(
                String.valueOf(CliJson.member(json, "url")),
                text(json, "token"),
                text(json, "user"),
                text(json, "ca"));
    }

    private static @Nullable String text(@Nullable Object json, String name) {
        return CliJson.member(json, name) instanceof String text ? text : null;
    }

    Map<String, Object> toJson() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("url", url);
        put(fields, "token", token);
        put(fields, "user", user);
        put(fields, "ca", ca);
        return fields;
    }

    private static void put(Map<String, Object> fields, String name, @Nullable String value) {
        if (value != null) {
            fields.put(name, value);
        }
    }
}
