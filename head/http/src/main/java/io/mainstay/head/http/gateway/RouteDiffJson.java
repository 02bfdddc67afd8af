package io.mainstay.head.http.gateway;

import java.util.List;

/// A part of the gateway's configuration before and after a change, as lines for display.
record RouteDiffJson(String name, List<String> before, List<String> after) {}
