/// Unit tests of the dispatcher's components.
@org.jspecify.annotations.NullMarked
package io.mainstay.messaging.queue.leader;
