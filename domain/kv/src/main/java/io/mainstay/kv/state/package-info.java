/// The state machine of all stores. A command changes one store through a
/// [io.mainstay.kv.state.KvEditor], completely or not at all, and in at most one revision.
@NullMarked
package io.mainstay.kv.state;

import org.jspecify.annotations.NullMarked;
