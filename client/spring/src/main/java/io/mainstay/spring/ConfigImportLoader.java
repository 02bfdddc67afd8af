package io.mainstay.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.client.DocumentName;

import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/// Turns documents into property sources, with Spring Boot's own parsers.
final class ConfigImportLoader implements ConfigDataLoader<ConfigImportResource> {
    private final Log log;

    /// The values of an imported source. Libraries that wrap property sources keep this map, so it
    /// identifies the source.
    static final class ImportedValues extends LinkedHashMap<String, Object> {
        private static final long serialVersionUID = 1L;

        final transient ConfigImportSession session;

        ImportedValues(ConfigImportSession session) {
            this.session = session;
        }
    }

    ConfigImportLoader(DeferredLogFactory logs) {
        log = logs.getLog(ConfigImportLoader.class);
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ConfigImportResource resource)
            throws IOException {
        List<PropertySource<?>> sources = new ArrayList<>();
        // Leads the refresher to the session, even if no document exists yet.
        sources.add(
                new OriginTrackedMapPropertySource(
                        resource.toString(), new ImportedValues(resource.session), true));
        for (Map.Entry<DocumentName, String> document : read(resource).entrySet()) {
            int index = 0;
            for (PropertySource<?> section : parse(document.getKey(), document.getValue())) {
                ImportedValues values = new ImportedValues(resource.session);
                ((Map<?, ?>) section.getSource())
                        .forEach((key, value) -> values.put(key.toString(), value));
                if (values.keySet().stream().anyMatch(key -> key.startsWith("spring.profiles."))) {
                    throw new IllegalStateException(
                            "Document '%s' sets spring.profiles.*, but is imported after the profiles are activated. Set them in the application."
                                    .formatted(document.getKey()));
                }
                // A refresh replaces sources by name, so the name must not depend on their number.
                sources.add(
                        new OriginTrackedMapPropertySource(
                                "Document '%s' #%d via '%s'"
                                        .formatted(document.getKey(), index++, resource),
                                values,
                                true));
            }
        }
        return resource.selection.isProfileSpecific()
                ? new ConfigData(sources, ConfigData.Option.PROFILE_SPECIFIC)
                : new ConfigData(sources);
    }

    private Map<DocumentName, String> read(ConfigImportResource resource) {
        boolean isOptional = resource.location.isOptional();
        try {
            Map<DocumentName, String> contents =
                    resource.session.read(resource.selection.documents(), isOptional);
            if (contents.isEmpty() && resource.selection.isNamed() && !isOptional) {
                throw new ConfigDataResourceNotFoundException(resource);
            }
            log.info("Imported %s via '%s'".formatted(contents.keySet(), resource));
            return contents;
        } catch (TimeoutException unreachable) {
            if (!isOptional) {
                throw new IllegalStateException(unreachable.getMessage(), unreachable);
            }
            log.warn("Continuing without '%s'. %s".formatted(resource, unreachable.getMessage()));
            return Map.of();
        }
    }

    private static List<PropertySource<?>> parse(DocumentName document, String content)
            throws IOException {
        String name = document.toString();
        String text = content.startsWith("\uFEFF") ? content.substring(1) : content;
        try {
            return name.endsWith(".properties")
                    ? new PropertiesPropertySourceLoader()
                            .load(name, new ByteArrayResource(toAscii(text).getBytes(UTF_8), name))
                    : new YamlPropertySourceLoader()
                            .load(name, new ByteArrayResource(text.getBytes(UTF_8), name));
        } catch (RuntimeException invalid) {
            throw new IllegalStateException("Cannot parse document '%s'".formatted(name), invalid);
        }
    }

    /// Escapes other characters, because Spring reads properties as ISO 8859-1.
    private static String toAscii(String text) {
        StringBuilder ascii = new StringBuilder(text.length());
        boolean isEscaped = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                ascii.append(c);
            } else {
                ascii.append(isEscaped ? "u" : "\\u").append(HexFormat.of().toHexDigits(c));
            }
            isEscaped = c == '\\' && !isEscaped;
        }
        return ascii.toString();
    }
}
