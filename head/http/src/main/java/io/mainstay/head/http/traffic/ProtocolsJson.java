package io.mainstay.head.http.traffic;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.Page;

import java.util.List;

/// The traffic of each protocol.
record ProtocolsJson(List<String> warnings, @JsonUnwrapped Page<ProtocolTrafficJson> list) {}
