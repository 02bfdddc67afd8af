/// Implements the messaging API on top of the raft groups, and connects it to the other nodes.
/// Start with [MessagingService].
@NullMarked
package io.mainstay.messaging.service;

import org.jspecify.annotations.NullMarked;
