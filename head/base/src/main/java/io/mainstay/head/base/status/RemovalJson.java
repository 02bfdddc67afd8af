package io.mainstay.head.base.status;

import java.util.List;

/// The plan for permanently removing a node.
public record RemovalJson(
        int node, String name, String objection, boolean losesData, List<String> steps) {}
