/// Brings a data directory or a cluster of an earlier release to a format level that this release runs
/// at, and marks the directory. Start with [io.mainstay.server.upgrade.FormatLevelRaiser].
@NullMarked
package io.mainstay.server.upgrade;

import org.jspecify.annotations.NullMarked;
