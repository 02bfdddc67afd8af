/// Persistent collections: an update returns a new collection that shares most of its nodes with
/// the old one. No result depends on the shape of a tree. Start with [CountedTree] and [HashTrie].
@NullMarked
package io.mainstay.keyspace.view.collection;

import org.jspecify.annotations.NullMarked;
