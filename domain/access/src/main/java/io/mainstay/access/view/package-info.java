/// The immutable view of the users that readers see. Start with [AccessView].
@NullMarked
package io.mainstay.access.view;

import org.jspecify.annotations.NullMarked;
