/// Nacos's service discovery ("naming") on the service registry, over gRPC and HTTP.
///
/// A Nacos instance is an ordinary registry instance; [NacosInstanceMapper] converts both ways.
/// Clients replace their list with any that they receive, so every read passes a read barrier.
/// Start with [NacosNaming].
@NullMarked
package io.mainstay.head.nacos.naming;

import org.jspecify.annotations.NullMarked;
