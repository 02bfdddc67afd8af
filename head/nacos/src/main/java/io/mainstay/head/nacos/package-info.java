/// Implements Nacos's protocols: gRPC for clients 2.x and 3.x, and HTTP for 1.x and scripts. Start at
/// [NacosHeadFactory].
///
/// `wire` has the codecs, and `transport` the servers, connections and logins. `config` and `naming` add
/// their requests to the transport's routes.
@NullMarked
package io.mainstay.head.nacos;

import org.jspecify.annotations.NullMarked;
