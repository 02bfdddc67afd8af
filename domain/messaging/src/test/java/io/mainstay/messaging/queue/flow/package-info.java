/// Tests of publisher throttling, in virtual time.
@org.jspecify.annotations.NullMarked
package io.mainstay.messaging.queue.flow;
