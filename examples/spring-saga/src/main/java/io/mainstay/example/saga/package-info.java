/// A shop whose orders are sagas: stock and payment are compensated together, and customers are
/// notified through an outbox. Start with [Orders].
@NullMarked
package io.mainstay.example.saga;

import org.jspecify.annotations.NullMarked;
