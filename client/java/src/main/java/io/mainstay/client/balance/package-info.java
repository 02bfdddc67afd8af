/// Client-side load balancing over the instances of a service, with ejection of failing instances.
/// Start with [io.mainstay.client.balance.LoadBalancer].
@NullMarked
package io.mainstay.client.balance;

import org.jspecify.annotations.NullMarked;
