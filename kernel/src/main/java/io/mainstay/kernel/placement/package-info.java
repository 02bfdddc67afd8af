/// The placement of data groups on nodes: what is intended, and what the nodes report.
@NullMarked
package io.mainstay.kernel.placement;

import org.jspecify.annotations.NullMarked;
