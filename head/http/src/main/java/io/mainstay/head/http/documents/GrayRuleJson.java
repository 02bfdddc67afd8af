package io.mainstay.head.http.documents;

import java.util.List;
import java.util.Map;

/// The clients that get a gray version.
record GrayRuleJson(String name, List<String> addresses, Map<String, String> labels) {}
