/// Consul's HTTP API.
@NullMarked
package io.mainstay.head.consul;

import org.jspecify.annotations.NullMarked;
