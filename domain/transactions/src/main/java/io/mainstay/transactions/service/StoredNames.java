package io.mainstay.transactions.service;

import io.mainstay.common.QualifiedName;

/// Converts the names that clients send to [QualifiedName]s.
final class StoredNames {

    private StoredNames() {}

    /// Returns the stored name. A reserved name becomes the empty one, which nothing has and which
    /// every creation rejects.
    static String of(String namespace, String name) {
        return QualifiedName.of(namespace, QualifiedName.isReserved(name) ? "" : name);
    }
}
