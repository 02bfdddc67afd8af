package io.mainstay.common;

/// Converts between the name that a client uses and the name under which a resource is stored.
///
/// ```
/// namespace   name     stored
/// default     orders   orders
/// team-a      orders   U+0001 team-a U+0001 orders
/// ```
/// Names in `default` are stored unchanged, so data from before namespaces is in `default`. A head
/// rejects a client's name that [#isReserved], and never shows a stored name.
public final class QualifiedName {

    private static final char MARK = '\u0001';

    private QualifiedName() {}

    /// Returns the stored name. Allocates nothing in `default`.
    ///
    /// @param namespace a valid [NamespaceName]
    public static String of(String namespace, String name) {
        return namespace.equals(NamespaceName.DEFAULT) ? name : MARK + namespace + MARK + name;
    }

    public static String namespaceOf(String stored) {
        int end = prefixEnd(stored);
        return end < 0 ? NamespaceName.DEFAULT : stored.substring(1, end);
    }

    public static String nameOf(String stored) {
        int end = prefixEnd(stored);
        return end < 0 ? stored : stored.substring(end + 1);
    }

    /// Returns whether a stored name is in a namespace. Allocates nothing.
    public static boolean isIn(String namespace, String stored) {
        int end = prefixEnd(stored);
        return end < 0
                ? namespace.equals(NamespaceName.DEFAULT)
                : end == namespace.length() + 1 && stored.startsWith(namespace, 1);
    }

    /// Returns whether a client's name could be taken for a stored name of another namespace.
    public static boolean isReserved(String name) {
        return !name.isEmpty() && name.charAt(0) == MARK;
    }

    /// Returns the index of the second mark, or -1 for a name in `default`.
    private static int prefixEnd(String stored) {
        return isReserved(stored) ? stored.indexOf(MARK, 1) : -1;
    }
}
