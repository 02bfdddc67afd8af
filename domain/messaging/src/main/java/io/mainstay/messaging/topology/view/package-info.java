/// The immutable topology views that readers see, and the routing of messages on them. Successive
/// views share structure. Start with [ImmutableVhostView].
@NullMarked
package io.mainstay.messaging.topology.view;

import org.jspecify.annotations.NullMarked;
