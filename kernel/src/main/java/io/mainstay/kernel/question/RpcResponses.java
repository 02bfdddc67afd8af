package io.mainstay.kernel.question;

import java.util.SortedMap;
import java.util.SortedSet;

/// What all nodes said to one question.
///
/// @param byNode answers by raft id of the node, this one included
/// @param unresponsive nodes that did not answer in time, or do not know the question
public record RpcResponses<A>(SortedMap<Integer, A> byNode, SortedSet<Integer> unresponsive) {}
