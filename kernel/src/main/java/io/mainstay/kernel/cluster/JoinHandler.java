package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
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
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/// Lets nodes in that have an invitation. Any member does it.
final class JoinHandler {

    private static final Logger LOG = LoggerFactory.getLogger(JoinHandler.class);

    /// How long the invitation of somebody is good who is about to use it.
    private static final Duration INTERNAL_TOKEN_TTL = Duration.ofMinutes(1);

    private final RaftGroups groups;
    private final MembersMachine machine;
    private final MemberCommandSubmitter commands;
    private final Clock clock;
    private final Executor executor;
    private final @Nullable SharedSecret secret;

    /// @param executor makes keys, which takes too long for the threads that ask
    /// @param secret lets in who knows it; null: there is none
    JoinHandler(
            RaftGroups groups,
            MembersMachine machine,
            MemberCommandSubmitter commands,
            Clock clock,
            Executor executor,
            @Nullable SharedSecret secret) {
        this.secret = secret;
        this.groups = groups;
        this.machine = machine;
        this.commands = commands;
        this.clock = clock;
        this.executor = executor;
    }

    /// @return a [JoinResponse]; a failure carries a sentence for people
    CompletionStage<ByteBuffer> onJoinRequest(ByteBuffer request) {
        JoinRequest join;
        try {
            join = JoinRequest.decode(request);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(new IOException("The join request is malformed."));
        }
        byte[] token = join.token();
        ClusterMember member = join.member();
        SharedSecret shared = secret;
        return (shared != null && MessageDigest.isEqual(token, shared.token())
                        ? inviteAndJoin(member)
                        : commands.submit(new MemberCommand.Join(JoinToken.hash(token), member)))
                .thenComposeAsync(
                        outcome ->
                                switch (outcome) {
                                    case MemberOutcome.Done(ClusterMember joined) -> buildResponse(joined);
                                    case MemberOutcome.Rejected(String reason) ->
                                            CompletableFuture.failedFuture(new IOException(reason));
                                },
                        executor);
    }

    /// Who knows the secret is invited and joins in one go. It takes the place of a member at the same address, whose directory is gone.
    private CompletionStage<MemberOutcome> inviteAndJoin(ClusterMember member) {
        String token = JoinToken.hash(Secrets.bytes(JoinToken.SECRET_BYTES));
        long expiryMs = groups.meta().timeMs() + INTERNAL_TOKEN_TTL.toMillis();
        return commands.submit(new MemberCommand.Invite(token, expiryMs))
                .thenCompose(
                        invited ->
                                invited instanceof MemberOutcome.Rejected
                                        ? CompletableFuture.completedFuture(invited)
                                        : commands.submit(new MemberCommand.Join(token, member)))
                .thenCompose(
                        joined ->
                                joined instanceof MemberOutcome.Done(ClusterMember newMember)
                                        ? removeMembersAtSameAddress(newMember).thenApply(ignored -> joined)
                                        : CompletableFuture.completedFuture(joined));
    }

    private CompletableFuture<?> removeMembersAtSameAddress(ClusterMember newMember) {
        List<CompletableFuture<?>> removals = new ArrayList<>();
        for (ClusterMember member : machine.members().byNode().values()) {
            if (member.node() != newMember.node() && member.address().equals(newMember.address())) {
                LOG.info(
                        "Node {} replaces node {}, which was at {} with a different data directory",
                        newMember.name(),
                        member.name(),
                        member.address());
                removals.add(commands.submit(new MemberCommand.Leave(member.node())));
            }
        }
        return CompletableFuture.allOf(removals.toArray(CompletableFuture[]::new));
    }

    /// Three nodes have what queues hold. Further ones reach it there.
    private int dataGroupsToHost(ClusterMembers members, ClusterMember joined) {
        List<RaftGroup> queues = groups.hosted(GroupKind.QUEUES);
        // Earlier newcomers count although they may not vote yet.
        int rank = VoterPlan.dataNodeCandidates(members.byNode().values()).indexOf(joined.node());
        if (queues.isEmpty() || rank >= VoterPlan.REPLICAS) {
            return 0;
        }
        List<Integer> staying = VoterPlan.remainingNodes(members.byNode().values());
        // Of all groups, since a change of voters that a new leader has not heard of is made again.
        long replicas =
                queues.stream()
                        .mapToLong(
                                group ->
                                        group.status().voters().stream()
                                                .filter(staying::contains)
                                                .count())
                        .max()
                        .orElse(0);
        return replicas < VoterPlan.REPLICAS ? queues.size() : 0;
    }

    private CompletionStage<ByteBuffer> buildResponse(ClusterMember joined) {
        ClusterMembers members = machine.members();
        Map<Integer, String> others = new TreeMap<>();
        members.byNode()
                .forEach(
                        (id, member) -> {
                            if (id != joined.node()) {
                                others.put(id, member.address());
                            }
                        });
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
