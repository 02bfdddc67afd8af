/// Encodes and decodes Nacos's messages: JSON inside a protobuf envelope on gRPC, and forms on HTTP.
///
/// A decoder rejects input with a [NacosException], whose message never quotes a value.
@NullMarked
package io.mainstay.head.nacos.wire;

import org.jspecify.annotations.NullMarked;
