package io.mainstay.head.http.traffic;

import io.mainstay.head.base.traffic.CountAndRate;
import io.mainstay.head.base.traffic.FlowReport;
import io.mainstay.head.http.traffic.MapEdgeJson.Match;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Sums traffic into edges, and selects those that a response has room for. Not thread-safe.
final class ServiceGraph {

    /// One end of an edge.
    ///
    /// @param match `null` if the vertex was not inferred
    record End(MapVertexJson vertex, @Nullable Match match) {
        static End of(MapVertexJson vertex) {
            return new End(vertex, null);
        }
    }

    private record EdgeKey(String from, String to, MapEdgeJson.Kind kind) {}

    static final class Edge {
        private final EdgeKey key;
        private final Set<Match> matches = EnumSet.noneOf(Match.class);
        private boolean isCounted;
        private CountAndRate count = CountAndRate.ZERO;
        private CountAndRate errors = CountAndRate.ZERO;
        private long lag = -1;

        private Edge(EdgeKey key) {
            this.key = key;
        }

        /// Reports a rate of zero instead of none, if no flow is added.
        Edge counted() {
            isCounted = true;
            return this;
        }

        Edge add(FlowReport flow) {
            count = count.plus(flow.count());
            errors = errors.plus(flow.errors());
            return counted();
        }

        /// Keeps the lag of the slowest reader.
        void lag(@Nullable Long messages) {
            if (messages != null) {
                lag = Math.max(lag, messages);
            }
        }

        private MapEdgeJson toJson() {
            return new MapEdgeJson(
                    key.from,
                    key.to,
                    key.kind,
                    List.copyOf(matches),
                    isCounted ? count.total() : null,
                    isCounted ? count.perSecond() : null,
                    isCounted ? errors.perSecond() : null,
                    lag < 0 ? null : lag);
        }
    }

    private static final Comparator<Edge> BY_IMPORTANCE =
            Comparator.<Edge>comparingLong(edge -> -edge.errors.perKilosecond())
                    .thenComparingLong(edge -> -Math.max(0, edge.lag))
                    .thenComparingLong(edge -> -edge.count.perKilosecond())
                    .thenComparing(edge -> edge.key.from)
                    .thenComparing(edge -> edge.key.to);

    private final Map<String, MapVertexJson> vertices = new TreeMap<>();
    private final Map<EdgeKey, Edge> edges = new LinkedHashMap<>();

    /// Returns whether the vertex is new.
    boolean add(MapVertexJson vertex) {
        return vertices.putIfAbsent(vertex.id(), vertex) == null;
    }

    Edge connect(End from, End to, MapEdgeJson.Kind kind) {
        Edge edge =
                edges.computeIfAbsent(
                        new EdgeKey(from.vertex.id(), to.vertex.id(), kind), Edge::new);
        for (End end : List.of(from, to)) {
            add(end.vertex);
            if (end.match != null) {
                edge.matches.add(end.match);
            }
        }
        return edge;
    }

    /// Returns the edges of the vertices whose name contains `search`, and then unconnected vertices.
    ///
    /// @param limit the max number of both together
    ServiceMapJson select(String namespace, String search, int limit, List<String> warnings) {
        String wanted = search.toLowerCase(Locale.ROOT);
        Set<String> named = new LinkedHashSet<>();
        for (MapVertexJson vertex : vertices.values()) {
            if (vertex.name().toLowerCase(Locale.ROOT).contains(wanted)) {
                named.add(vertex.id());
            }
        }
        List<Edge> found =
                edges.values().stream()
                        .filter(
                                edge ->
                                        named.contains(edge.key.from)
                                                || named.contains(edge.key.to))
                        .sorted(BY_IMPORTANCE)
                        .toList();
        List<Edge> shown = found.stream().limit(limit).toList();
        Set<String> unconnected = new LinkedHashSet<>(named);
        unconnected.removeAll(endsOf(found));
        Set<String> ids = endsOf(shown);
        unconnected.stream().limit(limit - shown.size()).forEach(ids::add);
        return new ServiceMapJson(
                namespace,
                warnings,
                Math.max(0, found.size() + unconnected.size() - limit),
                vertices.values().stream().filter(vertex -> ids.contains(vertex.id())).toList(),
                shown.stream().map(Edge::toJson).toList());
    }

    private static Set<String> endsOf(List<Edge> edges) {
        Set<String> ids = new HashSet<>();
        for (Edge edge : edges) {
            ids.add(edge.key.from);
            ids.add(edge.key.to);
        }
        return ids;
    }
}
