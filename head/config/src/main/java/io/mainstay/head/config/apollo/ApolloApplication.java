package io.mainstay.head.config.apollo;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Maps the Apollo namespaces of one client to documents.
///
/// The group is `{appId}:{cluster}`, `{appId}:{dataCenter}` or `{appId}`, whichever has the document
/// first. Public namespaces are found in the same way under [#PUBLIC].
///
/// @param namespace Mainstay's namespace
record ApolloApplication(
        String namespace,
        String cluster,
        String dataCenter,
        DocumentClient client,
        DocumentNameIndex names) {
    private static final String PUBLIC = "APOLLO_PUBLIC";
    private static final String PROPERTIES = ".properties";
    private static final Pattern FILE = Pattern.compile("(?i)\\.(xml|json|ya?ml|txt)$");

    String id() {
        return client.application();
    }

    /// Removes the default format from the name of an Apollo namespace.
    static String withoutSuffix(String name) {
        int end = name.length() - PROPERTIES.length();
        return name.regionMatches(true, end, PROPERTIES, 0, PROPERTIES.length())
                ? name.substring(0, end)
                : name;
    }

    /// Whether the client parses this namespace itself.
    static boolean isFile(String name) {
        return FILE.matcher(name).find();
    }

    private Stream<String> owners(String name) {
        return withoutSuffix(name).equalsIgnoreCase("application")
                ? Stream.of(id())
                : Stream.of(PUBLIC, id());
    }

    private Stream<DocumentKey> candidates(String owner, String name) {
        String document = isFile(name) ? name : withoutSuffix(name) + PROPERTIES;
        Stream<String> specific =
                Stream.of(cluster, dataCenter)
                        .filter(each -> !each.isEmpty() && !each.equals("default"))
                        .map(each -> owner + ":" + each);
        return Stream.concat(specific, Stream.of(owner))
                .map(group -> new DocumentKey(namespace, group, document));
    }

    /// Returns all keys that can affect an Apollo namespace.
    List<DocumentKey> keys(String name) {
        return owners(name).flatMap(owner -> candidates(owner, name)).toList();
    }

    /// Returns an owner's candidates, in another letter case only if the exact name has no document.
    private Stream<DocumentKey> stored(DocumentReader reader, String owner, String name) {
        return candidates(owner, name).anyMatch(key -> reader.resolve(key, client) != null)
                ? candidates(owner, name)
                : candidates(owner, name).map(key -> names.resolve(reader, key));
    }

    /// Returns the public document and then the application's own, as far as they exist.
    List<Document> documents(DocumentReader reader, String name) {

        return owners(name)
                .flatMap(
                        owner ->
                                stored(reader, owner, name)
                                        .map(key -> reader.resolve(key, client))
                                        .filter(Objects::nonNull)
                                        .limit(1))
                .toList();
    }

    /// Returns the same id on every node, or -1 for a namespace that was never published.
    long notificationId(DocumentReader reader, String name) {
        return owners(name)
                .flatMap(owner -> stored(reader, owner, name))
                .mapToLong(reader::lastChange)
                .filter(revision -> revision > 0)
                .max()
                .orElse(-1);
    }
}
