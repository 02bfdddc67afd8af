/// Receives and authenticates requests, and passes them to the handlers in [NacosRoutes]. Start at
/// [NacosServer].
///
/// A gRPC session is its TCP connection; see [NacosConnection]. All state is confined to the event loop of its
/// connection.
@NullMarked
package io.mainstay.head.nacos.transport;

import org.jspecify.annotations.NullMarked;
