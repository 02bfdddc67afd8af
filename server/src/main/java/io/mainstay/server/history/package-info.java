/// The node's history of the last day, for diagnosis after an incident: metrics in fixed-size ring
/// buffers, and events. Start with [NodeHistory].
@org.jspecify.annotations.NullMarked
package io.mainstay.server.history;
