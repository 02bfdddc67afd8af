package io.mainstay.head.http.coordination;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A znode, with its data and one page of its children.
///
/// @param watchers number of this node's clients that watch the znode
/// @param text the data, if it is UTF-8
/// @param base64 the data, if it is binary
record ZnodeJson(
        @JsonUnwrapped ZnodeSummaryJson summary,
        long watchers,
        List<AclEntryJson> access,
        @Nullable String text,
        @Nullable String base64,
        List<ZnodeSummaryJson> items) {}
