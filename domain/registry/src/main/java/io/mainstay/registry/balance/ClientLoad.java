package io.mainstay.registry.balance;

import io.mainstay.common.codec.Encoded;

/// The streaming clients of a node that can take more of them.
///
/// @param node its raft id
/// @param address the `host:port` of its streaming listener
/// @param clients the sum of their [weights][ClientBalancer#weightOf]
@Encoded
public record ClientLoad(int node, String address, int clients) {}
