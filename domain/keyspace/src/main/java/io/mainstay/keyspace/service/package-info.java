/// Serves the keyspace on one node: sessions, reads, blocked clients and subscribers, none of which is
/// replicated. Start at `ClientSession`.
@NullMarked
package io.mainstay.keyspace.service;

import org.jspecify.annotations.NullMarked;
