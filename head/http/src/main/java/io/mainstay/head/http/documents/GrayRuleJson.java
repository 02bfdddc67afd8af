package io.mainstay.head.http.documents;

import io.mainstay.configuration.api.GrayRule;

import java.util.List;
import java.util.Map;

/// The clients that get a gray version.
record GrayRuleJson(String name, List<String> addresses, Map<String, String> labels) {

    static GrayRuleJson of(GrayRule rule) {
        return new GrayRuleJson(rule.name(), rule.addresses(), rule.labels());
    }
}
