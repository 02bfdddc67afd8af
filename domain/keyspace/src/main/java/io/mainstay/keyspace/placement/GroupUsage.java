package io.mainstay.keyspace.placement;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.KeyspaceStats.DatabaseStats;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.view.Database;
import io.mainstay.keyspace.view.NamespaceData;
import io.mainstay.keyspace.view.SlotClaim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A summary of the namespaces in one raft group.
@Encoded
public record GroupUsage(boolean isInitialized, Map<String, Part> parts) {
    public static final FieldCodec<GroupUsage> CODEC = FieldCodec.of(GroupUsage.class);

    /// The request says whether the group is the home group.
    public static final Query<KeyspaceMachine, Boolean, GroupUsage> QUERY =
            new Query<>(
                    MachineId.KEYSPACE,
                    1,
                    FieldCodec.FLAG,
                    CODEC,
                    (machine, isHome) -> of(machine.view(), isHome));

    /// The group's part of one namespace.
    ///
    /// @param highestEpoch also covers unfinished imports
    /// @param databases those with keys or an eviction policy
    public record Part(
            long epoch,
            SlotSet slots,
            long highestEpoch,
            boolean isImporting,
            long bytes,
            List<DatabaseStats> databases) {
        long evictableBytes() {
            return databases.stream().mapToLong(DatabaseStats::evictableBytes).sum();
        }
    }

    public static GroupUsage of(KeyspaceState view, boolean isHome) {
        Set<String> names = new TreeSet<>(view.keyspace().namespaceNames());
        names.addAll(view.claims().keySet());
        view.memory().policies().keySet().forEach(database -> names.add(database.namespace()));
        Map<String, Part> parts = new TreeMap<>();
        names.forEach(name -> parts.put(name, partOf(view, name, isHome)));
        return new GroupUsage(view.isInitialized(), parts);
    }

    static Part partOf(KeyspaceState view, String namespace, boolean isHome) {
        SlotClaim claim =
                view.claims()
                        .getOrDefault(namespace, isHome ? SlotClaim.EVERYTHING : SlotClaim.NOTHING);
        NamespaceData data = view.keyspace().namespace(namespace);
        List<DatabaseStats> databases = new ArrayList<>();
        for (int number = 0; number < RedisCommands.DATABASES; number++) {
            Database database = data.database(number);
            EvictionPolicy policy = view.memory().policyOf(new DatabaseId(namespace, number));
            if (database.size() > 0 || policy != EvictionPolicy.NOEVICTION) {
                databases.add(
                        new DatabaseStats(
                                namespace,
                                number,
                                database.size(),
                                database.expiringCount(),
                                database.usedBytes(),
                                policy));
            }
        }
        return new Part(
                claim.epoch(),
                claim.slots(),
                Math.max(claim.epoch(), claim.lastImportEpoch()),
                claim.staged() != null,
                data.usedBytes(),
                databases);
    }

    Part part(String namespace, boolean isHome) {
        return parts.get(namespace) instanceof Part part
                ? part
                : new Part(0, isHome ? SlotSet.ALL : SlotSet.EMPTY, 0, false, 0, List.of());
    }
}
