package io.mainstay.head.http.gateway;

import java.util.List;

/// The validation errors and the effect of a change to one route.
record RoutePreviewJson(List<String> problems, RouteDiffJson diff) {}
