/// What the node remembers of its last day, for who is called when it is over: figures in rings of
/// a fixed size, and events. Begin with [NodeHistory].
@org.jspecify.annotations.NullMarked
package io.mainstay.server.history;
