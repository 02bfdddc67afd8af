package io.mainstay.registry.service;

import io.mainstay.common.codec.Appended;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.relay.LeaseViewsCodec;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/// Sends lease queries and requests to resume suspended evictions of instances to the leader of a
/// service's raft group, and serves them for the groups that this node leads.
final class LeaseRpcService {

    /// Requests the leases of a service whose instance ids follow `after`.
    @Encoded
    record PageRequest(ServiceName name, @Appended String after) {}

    /// A page ends with the lease that reaches this size, well below the limit of a response.
    private static final int PAGE_BYTES = PeerRpc.MAX_BYTES / 4 * 3;

    private static final RpcMethod<PageRequest, List<LeaseView>> LEASES =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_LEASES,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(PageRequest.class),
                    new LeaseViewsCodec());

    private static final RpcMethod<ServiceName, Boolean> RELEASE =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_RELEASE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(ServiceName.class),
                    RpcMethod.ACK);

    private final Clock clock;
    private final LeaseTable table;
    private final LeaseManager leaseManager;
    private final PeerRpc rpc;
    private final ToIntFunction<ServiceName> leaderOf;

    /// @param leaderOf returns the raft id of the leader for a service, or -1
    LeaseRpcService(
            Clock clock,
            LeaseTable table,
            LeaseManager leaseManager,
            PeerRpc rpc,
            ToIntFunction<ServiceName> leaderOf) {
        this.clock = clock;
        this.table = table;
        this.leaseManager = leaseManager;
        this.rpc = rpc;
        this.leaderOf = leaderOf;
        rpc.serve(LEASES, (_, page, done) -> done.accept(localLeases(page, PAGE_BYTES)));
        rpc.serve(
                RELEASE,
                (_, name, done) -> {
                    // If leadership has moved, send no response; the caller retries.
                    if (leaseManager.isLeader(name)) {
                        leaseManager.resumeEvictions(name, () -> done.accept(true));
                    }
                });
    }

    /// @param done receives the leases sorted by instance id; empty if the leader does not respond
    void fetchLeases(ServiceName name, Consumer<List<LeaseView>> done) {
        if (leaseManager.isLeader(name)) {
            done.accept(localLeases(new PageRequest(name, ""), Long.MAX_VALUE));
        } else {
            fetchPages(new PageRequest(name, ""), new ArrayList<>(), done);
        }
    }

    private void fetchPages(PageRequest next, List<LeaseView> all, Consumer<List<LeaseView>> done) {
        rpc.call(
                leaderOf.applyAsInt(next.name()),
                LEASES,
                next,
                page -> {
                    // A node of 0.4.0 responds with all leases, whatever the page.
                    List<LeaseView> added =
                            page.stream()
                                    .filter(
                                            each ->
                                                    each.key().instanceId().compareTo(next.after())
                                                            > 0)
                                    .toList();
                    all.addAll(added);
                    if (added.stream().mapToLong(LeaseViewsCodec::maxBytes).sum() < PAGE_BYTES) {
                        done.accept(all);
                    } else {
                        String last = added.getLast().key().instanceId();
                        fetchPages(new PageRequest(next.name(), last), all, done);
                    }
                },
                _ -> done.accept(List.of()));
    }

    /// See [io.mainstay.registry.api.ServiceRegistry#releaseProtection].
    ///
    /// @param done receives whether the request succeeded
    void resumeEvictions(ServiceName name, Consumer<Boolean> done) {
        if (leaseManager.isLeader(name)) {
            leaseManager.resumeEvictions(name, () -> done.accept(true));
        } else {
            rpc.call(
                    leaderOf.applyAsInt(name),
                    RELEASE,
                    name,
                    response -> done.accept(response.isPresent()));
        }
    }

    /// Returns the leases of a service; empty if this node is not its leader.
    private List<LeaseView> localLeases(PageRequest page, long maxBytes) {
        if (!leaseManager.isLeader(page.name())) {
            return List.of();
        }
        long now = clock.nanoTime();
        long bytes = 0;
        List<LeaseView> views = new ArrayList<>();
        for (LeaseSlot slot : table.after(page.name(), page.after())) {
            views.add(
                    new LeaseView(
                            slot.key(),
                            slot.ageMs(now),
                            slot.remainingMs(now),
                            slot.suspendReason(),
                            slot.heartbeats()));
            bytes += LeaseViewsCodec.maxBytes(views.getLast());
            if (bytes >= maxBytes) {
                break;
            }
        }
        return views;
    }
}
