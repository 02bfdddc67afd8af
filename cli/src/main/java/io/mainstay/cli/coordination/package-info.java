/// Commands for znodes, locks, counters, Bloom filters, shared caches and ids, and the import from
/// ZooKeeper. Start with [CoordinationCommands].
@NullMarked
package io.mainstay.cli.coordination;

import org.jspecify.annotations.NullMarked;
