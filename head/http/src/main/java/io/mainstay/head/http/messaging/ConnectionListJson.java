package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.Page;

import java.util.List;

/// The messaging connections of all nodes.
record ConnectionListJson(List<String> warnings, @JsonUnwrapped Page<ConnectionJson> list) {}
