/// The commands, by family. Replies and error messages follow Redis 7.2 and Valkey. Start with
/// [DataCommands].
@NullMarked
package io.mainstay.keyspace.rules.family;

import org.jspecify.annotations.NullMarked;
