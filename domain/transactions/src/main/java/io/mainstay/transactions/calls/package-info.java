/// Branches that are messages: calls that publish to a queue, and half messages, which are held
/// until their sender commits. Every messaging protocol shares them. Start with
/// [io.mainstay.transactions.calls.QueueBranchCaller].
@NullMarked
package io.mainstay.transactions.calls;

import org.jspecify.annotations.NullMarked;
