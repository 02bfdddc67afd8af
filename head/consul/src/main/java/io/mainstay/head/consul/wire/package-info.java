/// Parses Consul's request bodies, durations and filter expressions. Invalid input throws [io.mainstay.head.consul.wire.ConsulException].
@NullMarked
package io.mainstay.head.consul.wire;

import org.jspecify.annotations.NullMarked;
