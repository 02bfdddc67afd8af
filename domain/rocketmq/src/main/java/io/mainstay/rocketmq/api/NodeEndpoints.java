package io.mainstay.rocketmq.api;

import java.util.Map;

/// Looks up the listeners of all nodes of the cluster, including those that are down.
public interface NodeEndpoints {
    /// Returns the `host:port` of a listener by node id.
    Map<Integer, String> of(String listener);
}
