package io.mainstay.head.base.status;

import java.util.List;

/// Whether the node is healthy and, if not, the problems with advice.
public record HealthJson(String state, List<ProblemJson> problems, List<String> notes) {}
