/// Tracing of the node with the OpenTelemetry SDK, which no other package uses. Start with
/// [NodeTracing], the only entry point: without it, no code of this package runs.
@org.jspecify.annotations.NullMarked
package io.mainstay.server.trace;
