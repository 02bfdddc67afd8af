package io.mainstay.head.config.spring;

import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.properties.FileTextDecoder;
import io.mainstay.configuration.properties.PropertiesParser;
import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.configuration.properties.PropertyLimits;
import io.mainstay.configuration.properties.YamlFlattener;
import io.mainstay.head.config.ConfigRequestException;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// The properties of a document, or of one of its sections between `---` lines.
///
/// @param entries by key, in file order
record FlatPropertySource(String name, Map<String, PropertyEntry> entries) {
    private static final Pattern INDEX = Pattern.compile("\\[\\d+]$");

    /// Returns the sections that have properties, in file order.
    static List<FlatPropertySource> parse(
            String name, DocumentContent content, ExpansionBudget budget) {
        budget.charge(content.size());
        List<List<PropertyEntry>> sections;
        try {
            String text = FileTextDecoder.decode(content.bytes());
            sections =
                    name.endsWith(".properties")
                            ? PropertiesParser.read(text, ExpansionBudget.PER_DOCUMENT)
                            : YamlFlattener.read(text, ExpansionBudget.PER_DOCUMENT);
        } catch (PropertyFileException invalid) {
            throw new ConfigRequestException(
                    500,
                    "Cannot read document '%s', line %d: %s"
                            .formatted(name, invalid.line(), invalid.getMessage()));
        }
        sections = sections.stream().filter(section -> !section.isEmpty()).toList();
        List<FlatPropertySource> sources = new ArrayList<>();
        for (List<PropertyEntry> section : sections) {
            budget.charge(name.length());
            Map<String, PropertyEntry> entries = new LinkedHashMap<>();
            for (PropertyEntry entry : section) {
                budget.charge(entry.key().length() + PropertyLimits.chars(entry.rawValue()));
                entries.put(entry.key(), entry);
            }
            sources.add(
                    new FlatPropertySource(
                            sections.size() == 1
                                    ? name
                                    : "%s (document #%d)".formatted(name, sources.size()),
                            entries));
        }
        return sources;
    }

    /// Returns the properties below `spring.config` and `spring.profiles` as lists, by [#relaxed] key.
    Map<String, List<String>> directives() {
        Map<String, List<String>> lists = new HashMap<>();
        entries.forEach(
                (key, entry) -> {
                    String relaxed = relaxed(key);
                    if (relaxed.startsWith("spring.config.")
                            || relaxed.startsWith("spring.profiles")) {
                        lists.computeIfAbsent(
                                        INDEX.matcher(relaxed).replaceFirst(""),
                                        _ -> new ArrayList<>())
                                .add(entry.value());
                    }
                });
        return lists;
    }

    /// Spring treats `on-profile`, `onProfile` and `on_profile` alike.
    static String relaxed(String key) {
        return key.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }
}
