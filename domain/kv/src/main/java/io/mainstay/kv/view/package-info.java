/// The immutable state of all stores, which the state machine publishes.
@NullMarked
package io.mainstay.kv.view;

import org.jspecify.annotations.NullMarked;
