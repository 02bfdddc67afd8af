/// Gateway benchmarks. All gateways proxy to the same nginx upstream under load from `wrk`, and are
/// measured alternately within one run. Start with [GatewayBench].
@NullMarked
package io.mainstay.bench.gateway;

import org.jspecify.annotations.NullMarked;
