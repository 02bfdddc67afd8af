/// Who wants to be told of which change. Soft state of one node: watches end with their connection.
/// Start with [WatchManager].
@NullMarked
package io.mainstay.coordination.watch;

import org.jspecify.annotations.NullMarked;
