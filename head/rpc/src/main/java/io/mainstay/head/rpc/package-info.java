/// The gRPC server that the gRPC heads share: TLS, keepalive, logins, and limits on connections and memory.
///
/// Define a method with one request as a [UnaryCall]. A streaming method reports its login to the
/// [GrpcCallAccount]. Start with [GrpcServer].
@NullMarked
package io.mainstay.head.rpc;

import org.jspecify.annotations.NullMarked;
