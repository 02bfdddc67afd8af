package io.mainstay.topics.namespace;

import io.mainstay.common.Check;
import io.mainstay.common.QualifiedName;

import java.util.List;

/// Qualifies the names that clients choose.
final class StoredNames {

    private StoredNames() {}

    /// Fails for a reserved name, which could reach another namespace. Heads reject those first.
    static String of(String namespace, String name) {
        Check.that(!QualifiedName.isReserved(name), "A reserved name was not rejected");
        return QualifiedName.of(namespace, name);
    }

    /// Returns the plain names of those stored names that are in the namespace.
    static List<String> namesIn(String namespace, List<String> stored) {
        return stored.stream()
                .filter(name -> QualifiedName.isIn(namespace, name))
                .map(QualifiedName::nameOf)
                .toList();
    }
}
