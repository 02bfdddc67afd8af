/// The raft groups that one node hosts. [RaftGroups] assembles them from the packages below
/// `kernel.group`, and is how the rest of the node finds and administers them.
@NullMarked
package io.mainstay.kernel.host;

import org.jspecify.annotations.NullMarked;
