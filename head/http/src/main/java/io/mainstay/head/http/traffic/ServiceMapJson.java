package io.mainstay.head.http.traffic;

import java.util.List;

/// The service map of a namespace.
///
/// @param omitted the number of edges and unconnected services beyond the limit
record ServiceMapJson(
        String namespace,
        List<String> warnings,
        int omitted,
        List<MapVertexJson> vertices,
        List<MapEdgeJson> edges) {}
