package io.mainstay.registry.shard;

import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceSummary;
import io.mainstay.registry.command.CompactStringMap;
import io.mainstay.registry.command.RegistryFieldReader;
import io.mainstay.registry.command.StringPool;
import io.mainstay.registry.state.ShardMap;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// The messages with which a node follows slots of which it has no replica.
///
/// The node pulls *rounds* from the shard's leader. A round brings all that the node watches to one
/// revision, and has one or more pages. The node repeats a request that has failed, so a
/// slow leader does not have to send everything again.
final class FeedProtocol {
    private static final StringPool STRINGS = new StringPool();

    static final RpcMethod<Pull, FeedPage> PULL =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_PULL,
                    3_000,
                    FieldCodec.of(Pull.class),
                    FieldCodec.of(FeedPage.class)
                            .using(
                                    FieldWriter::new,
                                    bytes -> new RegistryFieldReader(bytes, STRINGS)));

    /// From a leader: something that the node watches in this group has changed.
    static final RpcMethod<Integer, Boolean> CHANGED =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_CHANGED,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.INT,
                    RpcMethod.ACK);

    private FeedProtocol() {}

    /// @param sequence counts the session's requests; 0 opens it, and is never repeated
    /// @param isLinearizable whether the leader confirms its term first
    /// @param slots all that the node follows in this group; none to get the round's next page
    @Encoded
    record Pull(
            int node,
            long session,
            long sequence,
            boolean isLinearizable,
            List<SlotWatches> slots) {}

    /// @param isNew whether the watches start empty, and the round lists all services of the slot
    record SlotWatches(int slot, boolean isNew, List<ReadScope> added, List<ReadScope> removed) {}

    /// @param revisions by slot. A slot that is missing is not served, and must be requested as new
    /// @param removals the recent ones of newly watched namespaces; they follow all updates
    /// @param map the leader's, if a slot is missing. The node's replica of `meta` may be stuck
    @Encoded
    record FeedPage(
            Map<Integer, Long> revisions,
            List<ServiceUpdate> updates,
            List<Removal> removals,
            boolean isLast,
            @Nullable ShardMap map) {
        /// The response if the leader does not have the session.
        static final FeedPage NO_SESSION = new FeedPage(Map.of(), List.of(), List.of(), true, null);
    }

    /// A Eureka client that comes from another node needs it in its delta.
    record Removal(RegisteredInstance instance, long atMs) {}

    /// A service's entry in the directory.
    ///
    /// @param heapBytes of all its instances
    record DirectoryEntry(
            ServiceSummary summary,
            @CodedBy(CompactStringMap.class) SortedMap<String, String> settings,
            long heapBytes) {
        boolean hasInstances() {
            return !summary.statusCounts().isEmpty();
        }
    }

    /// @param isFull whether `put` replaces all instances
    /// @param continues whether the next update has more of the same lists
    record ServiceUpdate(
            DirectoryEntry entry,
            boolean isFull,
            List<RegisteredInstance> put,
            List<String> removed,
            boolean continues) {}
}
