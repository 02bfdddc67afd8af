package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import java.util.List;

/// A channel, with its consumers.
record ChannelDetailsJson(@JsonUnwrapped ChannelJson summary, List<ConsumerJson> consumerItems) {}
