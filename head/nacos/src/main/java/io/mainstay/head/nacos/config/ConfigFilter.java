package io.mainstay.head.nacos.config;

import io.mainstay.configuration.api.Document;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Selects main versions by the parameters of a search or an export. An empty parameter matches all.
final class ConfigFilter {
    private static final int MAX_PATTERN_CHARS = 256;

    private ConfigFilter() {}

    /// @param hasWildcards whether `*` in the name and the group matches any characters
    static Predicate<Document> of(NacosFields fields, boolean hasWildcards) {
        Predicate<String> name = matcher(fields.string("dataId"), hasWildcards);
        Predicate<String> group =
                matcher(fields.string(ConfigName.groupField(fields)), hasWildcards);
        Predicate<String> application = matcher(fields.string("appName"), false);
        String detail = fields.string("config_detail", fields.string("configDetail"));
        Predicate<String> content = matcher(detail, true);
        Set<String> types =
                Set.copyOf(fields.commaSeparated(fields.has("types") ? "types" : "type"));
        Set<String> tags =
                Set.copyOf(
                        fields.commaSeparated(
                                fields.has("configTags") ? "configTags" : "config_tags"));
        Set<String> ids = Set.copyOf(fields.commaSeparated("ids"));
        return version ->
                version.gray() == null
                        && name.test(version.key().name())
                        && group.test(version.key().group())
                        && application.test(version.metadata().application())
                        && (types.isEmpty() || types.contains(ConfigJson.type(version)))
                        && (tags.isEmpty()
                                || !Collections.disjoint(
                                        tags,
                                        NacosFields.splitAtCommas(
                                                "tags", version.metadata().tags())))
                        && (ids.isEmpty()
                                || ids.contains(Long.toString(ConfigJson.id(version.key()))))
                        && (detail.isEmpty() || content.test(version.content().text()));
    }

    static Predicate<String> matcher(String pattern, boolean hasWildcards) {
        if (pattern.length() > MAX_PATTERN_CHARS) {
            throw NacosException.invalid(
                    "A search pattern exceeds " + MAX_PATTERN_CHARS + " characters");
        }
        if (pattern.isEmpty()) {
            return _ -> true;
        }
        List<String> parts = List.of(pattern.split("\\*", -1));
        return hasWildcards && parts.size() > 1 ? text -> matches(parts, text) : pattern::equals;
    }

    /// Needs no backtracking, unlike a regular expression.
    private static boolean matches(List<String> parts, String text) {
        int position = parts.getFirst().length();
        for (String part : parts.subList(1, parts.size() - 1)) {
            int found = text.indexOf(part, position);
            if (found < 0) {
                return false;
            }
            position = found + part.length();
        }
        return text.startsWith(parts.getFirst())
                && text.endsWith(parts.getLast())
                && position <= text.length() - parts.getLast().length();
    }
}
