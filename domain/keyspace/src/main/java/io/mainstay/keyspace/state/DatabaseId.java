package io.mainstay.keyspace.state;

import io.mainstay.keyspace.view.Database;
import io.mainstay.keyspace.view.Keyspace;

/// One database of one namespace.
public record DatabaseId(String namespace, int number) implements Comparable<DatabaseId> {

    public Database in(Keyspace keyspace) {
        return keyspace.namespace(namespace).database(number);
    }

    @Override
    public int compareTo(DatabaseId other) {
        int order = namespace.compareTo(other.namespace);
        return order != 0 ? order : Integer.compare(number, other.number);
    }
}
