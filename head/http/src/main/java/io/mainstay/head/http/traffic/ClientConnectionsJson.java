package io.mainstay.head.http.traffic;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.Page;

import java.util.List;

/// The connections of all protocols and nodes.
record ClientConnectionsJson(
        List<String> warnings, @JsonUnwrapped Page<ClientConnectionJson> list) {}
