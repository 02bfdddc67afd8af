/// The forced recovery of a cluster that lost its majority, see [ForceNewCluster].
@NullMarked
package io.mainstay.kernel.recovery;

import org.jspecify.annotations.NullMarked;
