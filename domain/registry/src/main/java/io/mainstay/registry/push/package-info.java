/// Pushes the changes of a service to its subscribers, from each subscriber's revision to the
/// current one.
///
/// ```
/// state machine → ServiceChannel (current view)
///               → PushEngine (scheduling)
///               → SelectionFeed (deltas for one selector)
///               → PushSubscriber (a head's connection)
/// ```
/// There are no per-subscriber queues: a slow subscriber later gets one merged delta. Start with
/// [PushEngine].
@NullMarked
package io.mainstay.registry.push;

import org.jspecify.annotations.NullMarked;
