package io.mainstay.kernel.rpc;

import java.util.SortedMap;
import java.util.SortedSet;

/// The responses of all nodes to one request.
///
/// @param byNode the responses by raft id, including this node's
/// @param unresponsive the nodes that did not respond in time or do not support the method
public record RpcResponses<A>(SortedMap<Integer, A> byNode, SortedSet<Integer> unresponsive) {}
