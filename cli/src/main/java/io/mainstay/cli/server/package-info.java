/// The `mainstay server ...` commands, one class each. They manage named connection profiles for
/// nodes. Start with [io.mainstay.cli.SavedServerStore].
@NullMarked
package io.mainstay.cli.server;

import org.jspecify.annotations.NullMarked;
