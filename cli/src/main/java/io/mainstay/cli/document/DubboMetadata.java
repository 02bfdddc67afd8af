package io.mainstay.cli.document;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Recognizes the documents that Dubbo publishes at startup. During a migration, applications write
/// them to both servers.
final class DubboMetadata {

    private static final Pattern APPLICATIONS = Pattern.compile("[\\p{L}\\p{N}_.,-]*");
    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{32}");

    private DubboMetadata() {}

    /// Whether the document lists the applications that provide an interface.
    static boolean isMapping(DocumentName name, String content) {
        return name.group().equals("mapping") && APPLICATIONS.matcher(content).matches();
    }

    /// Whether the document holds an application's metadata, in a group that is named after its digest.
    static boolean isApplication(DocumentName name, String content) {
        return DIGEST.matcher(name.group()).matches()
                && content.contains("\"" + name.group() + "\"");
    }

    /// Whether the document describes an interface. Each start rewrites it.
    static boolean isInterface(DocumentName name) {
        return name.name().contains(":provider:") || name.name().contains(":consumer:");
    }

    /// Appends the applications of `other` that `mapping` lacks.
    static String merge(String mapping, String other) {
        if (mapping.isEmpty()) {
            return other;
        }
        List<String> known = List.of(mapping.split(","));
        return Stream.of(other.split(","))
                .distinct()
                .filter(each -> !each.isEmpty() && !known.contains(each))
                .map(","::concat)
                .collect(Collectors.joining("", mapping, ""));
    }
}
