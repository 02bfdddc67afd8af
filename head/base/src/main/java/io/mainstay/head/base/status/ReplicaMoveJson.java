package io.mainstay.head.base.status;

import java.util.List;

/// A move of data replicas between two nodes.
public record ReplicaMoveJson(
        int from, String fromName, int to, String toName, String why, List<String> steps) {}
