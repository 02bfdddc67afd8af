package io.mainstay.spring;

import io.mainstay.client.balance.Policy;

import org.springframework.boot.context.properties.ConfigurationProperties;

/// Settings for load balancing of calls by service name.
@ConfigurationProperties("mainstay.load-balancer")
public class MainstayLoadBalancerProperties {

    /// Load balancing algorithm.
    private Choice policy = Choice.WEIGHTED;

    /// Whether to prefer instances in this application's zone (mainstay.discovery.zone).
    private boolean zoneFirst = true;

    /// The algorithms of [Policy], by name.
    public enum Choice {
        /// Random, in proportion to the weights.
        WEIGHTED,
        /// In rotation, ignoring the weights.
        ROUND_ROBIN,
        /// The less busy of two random instances, by calls in flight.
        LEAST_REQUESTS,
        /// Calls with the same hint go to the same instance.
        CONSISTENT_HASH;

        /// Creates a new policy for each service, because some policies are stateful.
        Policy create() {
            return switch (this) {
                case WEIGHTED -> Policy.weighted();
                case ROUND_ROBIN -> Policy.roundRobin();
                case LEAST_REQUESTS -> Policy.leastRequests();
                case CONSISTENT_HASH -> Policy.consistentHash();
            };
        }
    }

    public Choice getPolicy() {
        return policy;
    }

    public void setPolicy(Choice policy) {
        this.policy = policy;
    }

    public boolean isZoneFirst() {
        return zoneFirst;
    }

    public void setZoneFirst(boolean zoneFirst) {
        this.zoneFirst = zoneFirst;
    }
}
