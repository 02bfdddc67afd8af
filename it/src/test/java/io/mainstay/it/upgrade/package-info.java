/// Tests that the current release opens the data directories of earlier releases without loss.
/// Start with [UpgradeTest].
@NullMarked
package io.mainstay.it.upgrade;

import org.jspecify.annotations.NullMarked;
