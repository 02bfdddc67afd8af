/// The data directory as a whole: the identity of its node, upgrades of its format, and the forced
/// recovery of a cluster that lost its majority. Start with [NodeIdentity].
@NullMarked
package io.mainstay.kernel.directory;

import org.jspecify.annotations.NullMarked;
