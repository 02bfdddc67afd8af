/// Messages and their field values in AMQP 0-9-1 encoding, which is also the storage format of
/// queues. Start with [FieldTable].
@NullMarked
package io.mainstay.messaging.message;

import org.jspecify.annotations.NullMarked;
