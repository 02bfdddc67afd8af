package io.mainstay.head.http.coordination;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import java.util.List;

/// A session, with its ephemeral znodes and its watches on this node.
record ClientSessionDetailsJson(
        @JsonUnwrapped ClientSessionJson summary,
        int znodeCount,
        List<String> znodes,
        int watchCount,
        List<String> watches) {}
