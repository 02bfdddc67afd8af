/// Runs commands as a deterministic function of keyspace, arguments and time. Every replica runs
/// every write, so what a command does and costs is part of the log's format. Start with
/// [Execution].
@NullMarked
package io.mainstay.keyspace.rules;

import org.jspecify.annotations.NullMarked;
