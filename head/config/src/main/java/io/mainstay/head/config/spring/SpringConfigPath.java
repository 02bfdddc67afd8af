package io.mainstay.head.config.spring;

import io.mainstay.head.config.ConfigRequestException;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The parts of a request path.
///
/// @param application one name, or several with commas
/// @param profile one profile, or several with commas
/// @param file the name of the document for [Format#FILE]; otherwise empty
record SpringConfigPath(
        Format format, String application, String profile, @Nullable String label, String file) {
    private static final int MAX_NAMES = 32;
    private static final Pattern EXTENSION = Pattern.compile("\\.(ya?ml|properties|json)$");

    enum Format {
        ENVIRONMENT,
        YAML,
        PROPERTIES,
        JSON,
        FILE
    }

    static SpringConfigPath parse(List<String> path, boolean usesDefaultLabel) {
        int size = path.size();
        if (size > 3) {
            return new SpringConfigPath(
                    Format.FILE,
                    path.get(0),
                    path.get(1),
                    path.get(2),
                    String.join(":", path.subList(3, size)));
        }
        if (size == 3) {
            return usesDefaultLabel
                    ? new SpringConfigPath(Format.FILE, path.get(0), path.get(1), null, path.get(2))
                    : new SpringConfigPath(
                            Format.ENVIRONMENT, path.get(0), path.get(1), path.get(2), "");
        }
        String last = size == 0 ? "" : path.getLast();
        Matcher extension = EXTENSION.matcher(last);
        boolean hasExtension = extension.find();
        if (size == 2 && !hasExtension) {
            return new SpringConfigPath(Format.ENVIRONMENT, path.get(0), last, null, "");
        }
        int hyphen = last.lastIndexOf('-');
        if (!hasExtension || hyphen < 0) {
            throw new ConfigRequestException(
                    404,
                    "Unknown path: expected /{application}/{profile} or /{application}-{profile}.yml");
        }
        Format format =
                switch (extension.group(1)) {
                    case "json" -> Format.JSON;
                    case "properties" -> Format.PROPERTIES;
                    default -> Format.YAML;
                };
        return new SpringConfigPath(
                format,
                last.substring(0, hyphen),
                last.substring(hyphen + 1, extension.start()),
                size == 2 ? path.getFirst() : null,
                "");
    }

    /// Splits a list with commas. A slash, which clients send as `(_)`, is a colon in a document's key.
    static List<String> names(String list) {
        List<String> names =
                Arrays.stream(list.replace("(_)", ":").split(",", MAX_NAMES + 1))
                        .map(String::strip)
                        .toList();
        if (names.size() > MAX_NAMES) {
            throw new ConfigRequestException(
                    400, "A list has more than %d names".formatted(MAX_NAMES));
        }
        return names.stream().filter(name -> !name.isEmpty()).distinct().toList();
    }
}
