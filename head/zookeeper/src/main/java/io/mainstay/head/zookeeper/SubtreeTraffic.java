package io.mainstay.head.zookeeper;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Znode;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;

/// Counts the bytes that this node's clients read and write under each top-level znode, which
/// ZooKeeper's metrics call a namespace. Thread-safe.
final class SubtreeTraffic {

    /// Further subtrees, and those with longer names, are not counted.
    private static final int MAX_SUBTREES = 1_000;

    private static final int MAX_NAME_CHARS = 200;

    private record Subtree(String namespace, String name) {}

    private static final class Counters {
        final LongAdder read = new LongAdder();
        final LongAdder written = new LongAdder();

        /// Whether its znode has been deleted, and a new one of that name gets new counters.
        volatile boolean isRemoved;
    }

    private final Map<Subtree, Counters> subtrees = new ConcurrentHashMap<>();
    private final Counters discarded = new Counters();

    /// Records the successful requests of one connection, on its event loop. It keeps the last
    /// subtree, so that most requests need no lookup.
    final class Recorder {
        private final Supplier<String> namespace;
        private String lastName = "";
        private Counters last = discarded;

        /// @param namespace must not change after the first request
        Recorder(Supplier<String> namespace) {
            this.namespace = namespace;
        }

        void onRead(String path, int resultBytes) {
            countersOf(path).read.add((long) path.length() + resultBytes);
        }

        void onWritten(List<ZnodeChange> changes, List<ZnodeChangeResult> results) {
            for (int i = 0; i < Math.min(changes.size(), results.size()); i++) {
                ZnodeChange change = changes.get(i);
                int dataBytes =
                        switch (results.get(i)) {
                            case ZnodeChangeResult.Created(var _, Znode node) -> node.dataLength();
                            case ZnodeChangeResult.Changed(Znode node) ->
                                    change instanceof ZnodeChange.SetData ? node.dataLength() : -1;
                            case ZnodeChangeResult.Deleted _ -> 0;
                            case ZnodeChangeResult.Checked _, ZnodeChangeResult.Failed _ -> -1;
                        };
                if (dataBytes >= 0) {
                    countersOf(change.path())
                            .written
                            .add((long) change.path().length() + dataBytes);
                }
            }
        }

        private Counters countersOf(String path) {
            int slash = path.indexOf('/', 1);
            int length = (slash < 0 ? path.length() : slash) - 1;
            if (length <= 0 || length > MAX_NAME_CHARS) {
                return discarded;
            }
            if (last.isRemoved || length != lastName.length() || !path.startsWith(lastName, 1)) {
                lastName = path.substring(1, 1 + length);
                Subtree subtree = new Subtree(namespace.get(), lastName);
                last =
                        subtrees.size() < MAX_SUBTREES
                                ? subtrees.computeIfAbsent(subtree, _ -> new Counters())
                                : subtrees.getOrDefault(subtree, discarded);
            }
            return last;
        }
    }

    void register(MetricRegistry meters, Coordination coordination) {
        meters.gauges(
                Metric.of("read_per_namespace_sum", "Bytes read under the top-level znode"),
                family(coordination, counters -> counters.read));
        meters.gauges(
                Metric.of("write_per_namespace_sum", "Bytes written under the top-level znode"),
                family(coordination, counters -> counters.written));
    }

    private MetricRegistry.Family<Number> family(
            Coordination coordination, Function<Counters, LongAdder> value) {
        return series -> {
            for (var each : subtrees.entrySet()) {
                Subtree subtree = each.getKey();
                Znode root = coordination.in(subtree.namespace).tree().root();
                if (root.children().get(subtree.name) == null) {
                    subtrees.remove(subtree);
                    each.getValue().isRemoved = true;
                } else if (root.acl().allows(Acl.READ, List.of())) {
                    // A scrape must not reveal the names that the root's ACL hides.
                    series.accept(
                            Map.of(
                                    MetricRegistry.NAMESPACE_LABEL,
                                    subtree.namespace,
                                    "key",
                                    subtree.name),
                            value.apply(each.getValue()));
                }
            }
        };
    }
}
