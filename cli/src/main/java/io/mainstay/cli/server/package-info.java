/// The commands `mainstay server ...`, one class each: names for nodes that one works with. Start
/// with [io.mainstay.cli.SavedServerStore].
@NullMarked
package io.mainstay.cli.server;

import org.jspecify.annotations.NullMarked;
