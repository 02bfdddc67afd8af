/// Runs queues, dispatchers and sessions in the kernel's deterministic simulation. Start at
/// [io.mainstay.messaging.queue.simulation.QueueWorkload].
@org.jspecify.annotations.NullMarked
package io.mainstay.messaging.queue.simulation;
