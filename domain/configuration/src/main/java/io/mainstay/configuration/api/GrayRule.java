package io.mainstay.configuration.api;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Selects the clients that get a gray version: those with one of the addresses, if any are given, and
/// with all of the labels. Rules with addresses are tried first, and then rules are tried by name.
///
/// @param name unique within the document
/// @param addresses IP addresses, compared as strings
public record GrayRule(String name, List<String> addresses, Map<String, String> labels) {
    /// The name of the gray version that Nacos's `betaIps` publishes.
    public static final String BETA = "beta";

    public GrayRule {
        addresses = List.copyOf(addresses);
        labels = Collections.unmodifiableMap(new TreeMap<>(labels));
    }

    public static GrayRule beta(List<String> addresses) {
        return new GrayRule(BETA, addresses, Map.of());
    }

    public static GrayRule tag(String tag) {
        return new GrayRule("tag_" + tag, List.of(), Map.of(DocumentClient.TAG_LABEL, tag));
    }

    public boolean matches(DocumentClient client) {
        return (addresses.isEmpty() || addresses.contains(client.address()))
                && client.labels().entrySet().containsAll(labels.entrySet());
    }

    /// Returns an error message, or `null` if the rule is valid.
    public @Nullable String validate() {
        int terms = Math.max(addresses.size(), labels.size());
        if (terms == 0 || terms > DocumentLimits.MAX_GRAY_TERMS) {
            return "Invalid gray rule: expected 1 to %d addresses or labels"
                    .formatted(DocumentLimits.MAX_GRAY_TERMS);
        }
        return DocumentKey.validateName("gray name", name, DocumentLimits.MAX_GROUP_CHARS);
    }
}
