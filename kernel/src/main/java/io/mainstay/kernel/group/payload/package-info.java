/// Payloads of log entries that stay in the journal after the entry is applied, such as message
/// bodies: lookup, caching and repair from other replicas. Internal to the kernel.
/// Start with [JournalPayloadStore].
@NullMarked
package io.mainstay.kernel.group.payload;

import org.jspecify.annotations.NullMarked;
