package io.mainstay.keyspace.view;

import io.mainstay.common.collection.CountedTree;

/// A list, whose left end is at index 0.
public record ListValue(CountedTree<Blob> elements) implements Value {

    public static final ListValue EMPTY = new ListValue(CountedTree.empty());

    @Override
    public String typeName() {
        return "list";
    }

    @Override
    public int size() {
        return elements.size();
    }

    @Override
    public long usedBytes() {
        return 64 + elements.usedBytes();
    }
}
