package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.Page;

import java.util.List;

/// The messaging consumers of all nodes.
record ConsumerListJson(List<String> warnings, @JsonUnwrapped Page<ConsumerJson> list) {}
