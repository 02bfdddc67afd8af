package io.mainstay.head.http.gateway;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.Page;

/// The gateway routes in matching order.
record RouteListJson(
        long revision,
        RouteTotalsJson totals,
        int missingNodes,
        @JsonUnwrapped Page<RouteSummaryJson> list) {}
