package io.mainstay.head.base.status;

import java.util.List;

/// The plan for replacing a node.
public record ReplacementJson(
        int node,
        String name,
        String objection,
        boolean needsMachine,
        boolean losesData,
        long votes,
        List<String> steps) {}
