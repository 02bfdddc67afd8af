package io.mainstay.keyspace.rules.family;

/// An operation on sets or sorted sets.
enum SetOperation {
    UNION,
    INTERSECTION,
    DIFFERENCE
}
