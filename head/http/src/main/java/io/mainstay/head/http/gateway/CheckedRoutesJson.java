package io.mainstay.head.http.gateway;

import java.util.List;

/// The result of validating a route file with `dryRun`.
record CheckedRoutesJson(
        int routes, List<String> problems, List<String> notes, List<String> profiles) {}
