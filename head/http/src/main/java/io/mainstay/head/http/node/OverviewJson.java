package io.mainstay.head.http.node;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.base.status.NodeSummaryJson;

import java.util.Map;

/// The status of the node, and the stats of each domain that it serves.
///
/// @param access the clients that each port accepts
/// @param domains the stats by domain name; each entry becomes a field of the response
record OverviewJson(
        @JsonUnwrapped NodeSummaryJson summary,
        Map<String, String> access,
        Map<String, Map<String, Object>> domains) {

    @JsonAnyGetter
    @Override
    public Map<String, Map<String, Object>> domains() {
        return domains;
    }
}
