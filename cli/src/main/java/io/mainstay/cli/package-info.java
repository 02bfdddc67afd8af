/// CLI commands that call the admin API of a running node, and their shared options, tables and
/// exit codes. A class named `...Cli` only groups subcommands.
///
/// Does not depend on the server. Each command starts a JVM, so this module uses no object mapper
/// and no HTTP library. Start with [io.mainstay.cli.AdminClient].
@NullMarked
package io.mainstay.cli;

import org.jspecify.annotations.NullMarked;
