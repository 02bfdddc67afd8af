package io.mainstay.gateway.route;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.PathTokens;
import io.mainstay.gateway.match.HostPattern;
import io.mainstay.gateway.match.PathPattern;
import io.mainstay.gateway.match.RoutePredicate;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;

/// Finds the candidate routes for a request without scanning the others. A route's rank is its
/// position in the match order.
///
/// ```
/// host trie, last label first    example → shop → …
///   path trie, from the root       /orders → /{…}
/// ```
/// Each trie node holds the sorted ranks of the routes whose literal prefix ends there. A lookup
/// descends by host and path, visits few nodes, and merges their lists. The route's own predicates
/// check what the index cannot (headers, methods, regular expressions).
///
/// Built once, then read by all threads.
final class RouteIndex {

    private static final int[] NONE = new int[0];
    private static final List<PathPattern> ANY_PATH = List.of();

    private static final class HostNode {
        final Map<String, HostNode> children = new HashMap<>();
        final PathNode paths = new PathNode();
    }

    private static final class PathNode {
        final Map<String, PathNode> children = new HashMap<>();
        int[] ranks = NONE;
        int size;

        void add(int rank) {
            if (size == 0 || ranks[size - 1] != rank) {
                if (size == ranks.length) {
                    ranks = Arrays.copyOf(ranks, Math.max(1, 2 * size));
                }
                ranks[size++] = rank;
            }
        }
    }

    private final HostNode root = new HostNode();

    /// Must be called in ascending order of rank.
    void add(int rank, List<RoutePredicate> predicates) {
        List<HostPattern> hosts = List.of();
        List<PathPattern> paths = ANY_PATH;
        for (RoutePredicate predicate : predicates) {
            // One host predicate and one path predicate are enough to index a route.
            hosts = hosts.isEmpty() ? predicate.hosts() : hosts;
            paths = paths.isEmpty() ? predicate.paths() : paths;
        }
        if (hosts.isEmpty()) {
            add(rank, root, paths);
        }
        for (HostPattern host : hosts) {
            HostNode node = root;
            for (String label : host.literalSuffix()) {
                node = node.children.computeIfAbsent(label, _ -> new HostNode());
            }
            add(rank, node, paths);
        }
    }

    private static void add(int rank, HostNode host, List<PathPattern> paths) {
        if (paths.isEmpty()) {
            host.paths.add(rank);
        }
        for (PathPattern path : paths) {
            PathNode node = host.paths;
            for (String segment : path.literalPrefix()) {
                node = node.children.computeIfAbsent(segment, _ -> new PathNode());
            }
            node.add(rank);
        }
    }

    /// Returns the lowest rank among the candidates that match, or -1 if there is none.
    int firstMatch(GatewayRequest request, IntPredicate matches) {
        List<PathNode> nodes = new ArrayList<>(4);
        PathTokens path = request.tokens();
        collect(root.paths, path, nodes);
        if (!root.children.isEmpty()) {
            List<String> labels = HostPattern.labels(request.host().toLowerCase(Locale.ROOT));
            HostNode node = root;
            for (int i = labels.size() - 1; i >= 0; i--) {
                node = node.children.get(labels.get(i));
                if (node == null) {
                    break;
                }
                collect(node.paths, path, nodes);
            }
        }
        return nodes.size() == 1
                ? firstMatch(nodes.getFirst(), matches)
                : firstMatchMerged(nodes, matches);
    }

    private static void collect(PathNode from, PathTokens path, List<PathNode> nodes) {
        @Nullable PathNode node = from;
        int at = 0;
        while (node != null) {
            if (node.size > 0) {
                nodes.add(node);
            }
            boolean more = at + 1 < path.size() && path.isSlash(at) && !path.isSlash(at + 1);
            node = more ? node.children.get(path.get(at + 1)) : null;
            at += 2;
        }
    }

    private static int firstMatch(PathNode node, IntPredicate matches) {
        for (int i = 0; i < node.size; i++) {
            int rank = node.ranks[i];
            if (matches.test(rank)) {
                return rank;
            }
        }
        return -1;
    }

    private static int firstMatchMerged(List<PathNode> nodes, IntPredicate matches) {
        int[] next = new int[nodes.size()];
        int last = -1;
        while (true) {
            int lowest = Integer.MAX_VALUE;
            int lowestNode = -1;
            for (int i = 0; i < next.length; i++) {
                int[] ranks = nodes.get(i).ranks;
                if (next[i] < nodes.get(i).size && ranks[next[i]] < lowest) {
                    lowest = ranks[next[i]];
                    lowestNode = i;
                }
            }
            if (lowestNode < 0) {
                return -1;
            }
            next[lowestNode]++;
            // A route with several patterns can appear in more than one list.
            if (lowest != last && matches.test(lowest)) {
                return lowest;
            }
            last = lowest;
        }
    }
}
