package io.mainstay.kernel.cluster;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Handles the join requests of nodes that have a join token or know the shared secret. Any member
/// can do this.
final class JoinHandler {

    private static final Logger LOG = LoggerFactory.getLogger(JoinHandler.class);

    /// The lifetime of a token that is created and used in one step.
    private static final Duration INTERNAL_TOKEN_TTL = Duration.ofMinutes(1);

    private final RaftGroups groups;
    private final MembersMachine machine;
    private final Supplier<DataGroups> intent;
    private final MemberCommandSubmitter commands;
    private final MemoryTree memory;
    private final Clock clock;
    private final Executor executor;
    private final @Nullable SharedSecret secret;

    /// @param executor generates keys, which is too slow for the calling threads
    /// @param secret admits nodes that know it; null if none is configured
    JoinHandler(
            RaftGroups groups,
            MembersMachine machine,
            Supplier<DataGroups> intent,
            MemberCommandSubmitter commands,
            MemoryTree memory,
            Clock clock,
            Executor executor,
            @Nullable SharedSecret secret) {
        this.secret = secret;
        this.groups = groups;
        this.machine = machine;
        this.intent = intent;
        this.commands = commands;
        this.memory = memory;
        this.clock = clock;
        this.executor = executor;
    }

    /// @return an encoded [JoinResponse]; a failure carries a user-facing message
    CompletionStage<ByteBuffer> onJoinRequest(ByteBuffer request) {
        JoinRequest join;
        try {
            join = JoinRequest.CODEC.decode(request);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(
                    new IOException("The join request is malformed."));
        }
        return onJoinRequest(join, null);
    }

    CompletionStage<ByteBuffer> onPartJoinRequest(PartJoinRequest request) {
        return onJoinRequest(
                new JoinRequest(request.token(), request.member(), request.heapBytes()),
                request.part());
    }

    private CompletionStage<ByteBuffer> onJoinRequest(
            JoinRequest join, @Nullable RestorePart part) {
        byte[] token = join.token();
        ClusterMember member = join.member();
        SharedSecret shared = secret;
        boolean knowsSecret = shared != null && MessageDigest.isEqual(token, shared.token());
        long neededBytes = memory.heapBytesToJoin();
        if (join.heapBytes() > 0
                && join.heapBytes() < neededBytes
                // The size of the state is not for untrusted clients.
                && (knowsSecret
                        || machine.members().invitations().containsKey(JoinToken.hash(token)))) {
            return CompletableFuture.failedFuture(
                    new IOException(
                            "Its heap of %d MiB is too small for the cluster's stored state, which needs %d MiB. Give it the heap of the other nodes."
                                    .formatted(
                                            join.heapBytes() >> 20,
                                            Math.ceilDiv(neededBytes, 1 << 20))));
        }
        return (knowsSecret
                        ? inviteAndJoin(member, part)
                        : commands.submit(MemberCommand.join(JoinToken.hash(token), member, part)))
                .thenComposeAsync(
                        outcome ->
                                switch (outcome) {
                                    case MemberOutcome.Done(ClusterMember joined) ->
                                            buildResponse(joined);
                                    case MemberOutcome.Rejected(String reason) ->
                                            CompletableFuture.failedFuture(new IOException(reason));
                                },
                        executor);
    }

    /// Invites and joins a node that knows the secret. It replaces any member at the same address,
    /// whose data directory was lost.
    private CompletionStage<MemberOutcome> inviteAndJoin(
            ClusterMember member, @Nullable RestorePart part) {
        // A seed node retries forever, and would use up the invitations of the others.
        if (part != null
                && new PendingParts(machine.members()).findPlace(part, member.directory())
                        instanceof MemberOutcome.Rejected rejected) {
            return CompletableFuture.completedFuture(rejected);
        }
        String token = JoinToken.hash(Secrets.bytes(JoinToken.SECRET_BYTES));
        long expiryMs = groups.meta().timeMs() + INTERNAL_TOKEN_TTL.toMillis();
        return commands.submit(new MemberCommand.Invite(token, expiryMs))
                .thenCompose(
                        invited ->
                                invited instanceof MemberOutcome.Rejected
                                        ? CompletableFuture.completedFuture(invited)
                                        : commands.submit(MemberCommand.join(token, member, part)))
                .thenCompose(
                        joined ->
                                joined instanceof MemberOutcome.Done(ClusterMember newMember)
                                        ? removeMembersAtSameAddress(newMember)
                                                .thenApply(ignored -> joined)
                                        : CompletableFuture.completedFuture(joined));
    }

    private CompletableFuture<?> removeMembersAtSameAddress(ClusterMember newMember) {
        List<CompletableFuture<?>> removals = new ArrayList<>();
        for (ClusterMember member : machine.members().byNode().values()) {
            if (member.node() != newMember.node() && member.address().equals(newMember.address())) {
                LOG.info(
                        "Node {} replaces node {}, which was at {} with a different data directory",
                        machine.members().nameOf(newMember.node()),
                        member.name(),
                        member.address());
                removals.add(retire(member));
            }
        }
        return CompletableFuture.allOf(removals.toArray(CompletableFuture[]::new));
    }

    /// Removes a member, or marks it as leaving if data would be lost with it: its volume may only
    /// have failed to mount.
    private CompletableFuture<MemberOutcome> retire(ClusterMember member) {
        return commands.submit(MemberCommand.leave(member.node(), true))
                .thenCompose(
                        outcome -> {
                            if (member.isLeaving()
                                    || !(outcome
                                            instanceof MemberOutcome.Rejected(String reason))) {
                                return CompletableFuture.completedFuture(outcome);
                            }
                            LOG.warn(
                                    "{} Start it on its old data directory, or run: mainstay cluster remove {} --lose-data",
                                    reason,
                                    member.node());
                            return commands.update(
                                    member.node(),
                                    current ->
                                            current.isLeaving()
                                                    ? current
                                                    : current.withLeaving(1, false));
                        });
    }

    /// Returns how many data groups the new node starts with. The second and the third node copy the
    /// initial groups at once; later nodes get their replicas from the controller.
    private int dataGroupsToHost(ClusterMembers members, ClusterMember joined) {
        DataGroups placed = intent.get();
        boolean isAmongFirst = members.byNode().headMap(joined.node()).size() < VoterPlan.REPLICAS;
        return isAmongFirst && placed.hostsOf(GroupKind.DATA.id(1)).size() < VoterPlan.REPLICAS
                ? placed.initialCount()
                : 0;
    }

    private CompletionStage<ByteBuffer> buildResponse(ClusterMember joined) {
        ClusterMembers members = machine.members();
        Map<Integer, String> others = members.peerAddressesOf(joined.node());
        byte[] secret = members.authority();
        try {
            if (secret == null) {
                throw new GeneralSecurityException("the cluster has no CA");
            }
            ClusterCa ca = ClusterCa.decode(secret);
            return CompletableFuture.completedFuture(
                    new JoinResponse(
                                    groups.clusterId(),
                                    joined.node(),
                                    groups.hosted(GroupKind.SERVICES).size(),
                                    dataGroupsToHost(members, joined),
                                    ca.issueKeys(
                                            groups.clusterId(),
                                            joined.node(),
                                            Instant.ofEpochMilli(clock.wallMs())),
                                    others)
                            .encode());
        } catch (GeneralSecurityException e) {
            return CompletableFuture.failedFuture(
                    new IOException("Cannot create a certificate: " + e.getMessage(), e));
        }
    }
}
