package io.mainstay.common.collection;

/// An object that counts towards the memory limit.
public interface Weighted {

    /// Estimates the heap that the object and its place in a collection use. The result depends
    /// only on the content, so all replicas agree on it.
    long usedBytes();
}
