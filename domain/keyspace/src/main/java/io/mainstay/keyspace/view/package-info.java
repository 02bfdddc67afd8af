/// The immutable keyspace, its five collection types and strings, and their snapshot encoding.
/// Start with [Keyspace].
@NullMarked
package io.mainstay.keyspace.view;

import org.jspecify.annotations.NullMarked;
