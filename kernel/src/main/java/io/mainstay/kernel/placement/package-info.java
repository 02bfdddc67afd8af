/// Where the data groups are: the intended placement in `meta`, and each node's knowledge of the
/// actual one. Start with [DataGroups].
@NullMarked
package io.mainstay.kernel.placement;

import org.jspecify.annotations.NullMarked;
