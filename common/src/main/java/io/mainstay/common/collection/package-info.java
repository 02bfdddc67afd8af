/// Persistent collections that count their memory, for the immutable views of state machines.
@NullMarked
package io.mainstay.common.collection;

import org.jspecify.annotations.NullMarked;
