package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.Page;

import java.util.List;

/// The messaging channels of all nodes.
record ChannelListJson(List<String> warnings, @JsonUnwrapped Page<ChannelJson> list) {}
