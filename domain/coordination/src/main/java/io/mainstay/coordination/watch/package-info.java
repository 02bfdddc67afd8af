/// ZooKeeper watches: which client is notified of which change. Watches are local to a node, are
/// not replicated, and end with their connection. Start with [WatchManager].
@NullMarked
package io.mainstay.coordination.watch;

import org.jspecify.annotations.NullMarked;
