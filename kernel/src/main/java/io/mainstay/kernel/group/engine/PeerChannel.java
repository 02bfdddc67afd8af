package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.snapshot.SnapshotFetcher;
import io.mainstay.kernel.group.transport.BulkLink;
import io.mainstay.kernel.group.transport.HoldRules;
import io.mainstay.kernel.group.transport.MessageVersions;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.kernel.group.transport.RaftOutbox;

import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchSnapshotRequestData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;
import org.apache.kafka.raft.RaftUtil;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The raft engine's network channel for one group. Sends its requests and responses as frames
/// through the shard's [RaftOutbox]. Confined to the driver thread.
///
/// A request to an unreachable node completes with an error response. An exception would make the
/// engine wait for its whole request timeout.
final class PeerChannel implements NetworkChannel {

    /// Interval of the zero-byte snapshot fetches that act as heartbeats, see [SnapshotFetcher].
    private static final long EMPTY_FETCH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    public static final ListenerName LISTENER = new ListenerName("PEER");

    private final LocalGroup group;
    private final JournalStateStore store;
    private final RaftOutbox outbox;
    private final HoldRules rules;
    private final InitialVoters initialVoters;
    private final Supplier<List<Integer>> replicaHints;
    private final long incarnation;

    /// The in-flight request by node. The engine has at most one per node, so a newer one means
    /// that it abandoned the older one.
    private final Map<Integer, InFlightRequest> inFlight = new HashMap<>();

    private final Map<Integer, Long> fetchOffsets = new HashMap<>();

    private final SnapshotFetcher snapshotFetcher;
    private final BulkLink bulk;
    private final EngineClock time;
    private final CommitNotifyPolicy notifyPolicy;
    final HeldFetchTracker heldFetches;
    final FailoverTrigger failover;

    /// Responses whose delivery to the engine is delayed.
    private final Queue<DelayedResponse> delayedResponses = new ArrayDeque<>();

    private @Nullable KafkaRaftClient<ByteBuffer> client;
    private int correlationId;
    private int leaderSearches;

    /// The preferred next leader when this replica resigns, or -1.
    private int successor = -1;

    /// The latest term whose leader has announced its resignation, or -1.
    private int resignedTerm = -1;

    PeerChannel(
            LocalGroup group,
            JournalStateStore store,
            RaftOutbox outbox,
            HoldRules rules,
            InitialVoters initialVoters,
            Supplier<List<Integer>> replicaHints,
            long incarnation,
            SnapshotFetcher snapshotFetcher,
            BulkLink bulk,
            EngineClock time) {
        this.bulk = bulk;
        this.group = group;
        this.store = store;
        this.outbox = outbox;
        this.rules = rules;
        this.initialVoters = initialVoters;
        this.replicaHints = replicaHints;
        this.incarnation = incarnation;
        this.snapshotFetcher = snapshotFetcher;
        this.time = time;
        this.heldFetches = new HeldFetchTracker(group, store, time);
        this.failover = new FailoverTrigger(group, time);
        this.notifyPolicy = new CommitNotifyPolicy(group.info.kind());
    }

    void attach(KafkaRaftClient<ByteBuffer> engine) {
        client = engine;
    }

    /// Returns the log end offset of another replica according to its last fetch, or -1 if it has
    /// not fetched.
    long fetchOffsetOf(int node) {
        return fetchOffsets.getOrDefault(node, -1L);
    }

    void setSuccessor(int node) {
        successor = node;
    }

    /// Moves the successor to the front of the preferred candidates, which the engine orders by log
    /// length. The first candidate starts its election immediately.
    private void preferSuccessor(EndQuorumEpochRequestData end) {
        for (var topic : end.topics()) {
            for (var partition : topic.partitions()) {
                List<EndQuorumEpochRequestData.ReplicaInfo> candidates =
                        new ArrayList<>(partition.preferredCandidates());
                candidates.sort(
                        Comparator.comparing(candidate -> candidate.candidateId() != successor));
                partition.setPreferredCandidates(candidates);
            }
        }
    }

    @Override
    public int newCorrelationId() {
        return correlationId++;
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        Node node = request.destination();
        ApiMessage message = request.data();
        if (message instanceof EndQuorumEpochRequestData end && successor >= 0) {
            preferSuccessor(end);
        }
        CompletableFuture<RaftResponse.Inbound> future = new CompletableFuture<>();
        // A node that the engine knows only by its address has a negative id.
        int id =
                node.id() >= 0
                        ? node.id()
                        : initialVoters.idOf(node.host(), node.port(), this::nextPeerToAsk);
        if (id == group.nodeId || id < 0) {
            future.complete(unreachable(request));
            return future;
        }
        if (message instanceof FetchRequestData fetch) {
            delayCommitNotification(fetch);
            if (group.remoteTail.isActive() && !group.journal.hasRoomToReplicate(0)) {
                // The response will be dropped. The leader sends one batch nevertheless.
                fetch.setMaxBytes(1);
            }
        }
        if (message instanceof FetchSnapshotRequestData snapshot
                && !isReadyForSnapshot(snapshot, id)) {
            snapshot.setMaxBytes(0);
        }
        byte kind = heldFetches.onSending(id, request, incarnation);
        MessageVersions peerVersions = outbox.versionsOf(id);
        ByteBuffer frame;
        try {
            // The versions of an unreachable node are unknown. Use ours; the send will fail anyway.
            frame =
                    encode(
                            kind,
                            request,
                            (peerVersions == null ? MessageVersions.SUPPORTED : peerVersions)
                                    .highestCommon(message.apiKey()));
        } catch (UnsupportedVersionException e) {
            // The engine has fallbacks for some of these, such as a vote without a pre-vote.
            future.complete(errorResponse(request, Errors.UNSUPPORTED_VERSION));
            return future;
        }
        inFlight.put(id, new InFlightRequest(request, future));
        outbox.sendRequest(
                id,
                frame,
                rules.requestSyncPosition(
                        ApiKeys.forId(message.apiKey()), group.journal.endOf(group.id)),
                () -> future.complete(unreachable(request)));
        return future;
    }

    /// Returns the next node to ask for the leader, or -1. One without a replica would not respond.
    private int nextPeerToAsk() {
        List<Integer> hinted =
                replicaHints.get().stream().filter(node -> node != group.nodeId).toList();
        List<Integer> nodes = hinted.isEmpty() ? outbox.peers() : hinted;
        return nodes.isEmpty() ? -1 : nodes.get(Math.floorMod(leaderSearches++, nodes.size()));
    }

    private void delayCommitNotification(FetchRequestData fetch) {
        var partition = fetch.topics().get(0).partitions().get(0);
        boolean mayDelay =
                partition.highWatermark() >= 0
                        && partition.highWatermark() < partition.fetchOffset()
                        && !group.proposals.forwarder().hasPending();
        int delayMs =
                notifyPolicy.maxDelayMs(partition.fetchOffset(), mayDelay, group.clock.nanoTime());
        if (delayMs > 0) {
            partition.setHighWatermark(HeldFetchTracker.ANY_HIGH_WATERMARK);
            fetch.setMaxWaitMs(Math.min(fetch.maxWaitMs(), delayMs));
        }
    }

    /// @param version -1 if the nodes have no version in common
    /// @throws UnsupportedVersionException also if the message uses a field that the version lacks
    private ByteBuffer encode(byte kind, RaftRequest.Outbound request, short version) {
        if (version < 0) {
            throw new UnsupportedVersionException("no version in common");
        }
        return RaftFrame.encode(
                group.id, kind, version, request.correlationId(), incarnation, request.data());
    }

    private static RaftResponse.Inbound unreachable(RaftRequest.Outbound request) {
        return errorResponse(request, Errors.BROKER_NOT_AVAILABLE);
    }

    private static RaftResponse.Inbound errorResponse(RaftRequest.Outbound request, Errors error) {
        return new RaftResponse.Inbound(
                request.correlationId(),
                RaftUtil.errorResponse(ApiKeys.forId(request.data().apiKey()), error),
                request.destination());
    }

    /// Fails the in-flight request to `node` after a disconnect, so that the engine retries or
    /// picks another node.
    void onDisconnected(int node) {
        heldFetches.onRequestEnded(node);
        InFlightRequest pending = inFlight.remove(node);
        if (pending != null) {
            pending.future.complete(unreachable(pending.request));
        }
    }

    /// Passes a response from `node` to the engine. Drops it if it matches no in-flight request.
    void onResponse(int node, RaftFrame frame) {
        InFlightRequest pending = inFlight.get(node);
        if (pending == null
                || frame.incarnation() != incarnation
                || frame.correlationId() != pending.request.correlationId()) {
            return;
        }
        inFlight.remove(node);
        heldFetches.onRequestEnded(node);
        ApiMessage message = ApiKeys.forId(frame.api()).messageType.newResponse();
        message.read(new ByteBufferAccessor(frame.body()), frame.version());
        if (message instanceof FetchResponseData fetched && namesEarlierReplica(fetched)) {
            pending.future.complete(unreachable(pending.request));
            return;
        }
        RaftResponse.Inbound response =
                new RaftResponse.Inbound(
                        frame.correlationId(), message, pending.request.destination());
        if ((pending.request.data() instanceof FetchSnapshotRequestData snapshot
                        && snapshot.maxBytes() == 0)
                || (message instanceof FetchResponseData entries
                        && (group.logSkipper.strip(entries) || group.remoteTail.strip(entries)))) {
            delayedResponses.add(
                    new DelayedResponse(
                            group.clock.nanoTime() + EMPTY_FETCH_INTERVAL_NANOS,
                            pending.future,
                            response));
        } else {
            pending.future.complete(response);
        }
    }

    /// Whether a lagging node still takes a deleted replica of this node for the leader. The engine
    /// would fail on that.
    private boolean namesEarlierReplica(FetchResponseData fetched) {
        if (fetched.responses().isEmpty()) {
            return false;
        }
        var leader = fetched.responses().get(0).partitions().get(0).currentLeader();
        return leader.leaderId() == group.nodeId && leader.leaderEpoch() >= group.term();
    }

    /// Whether the snapshot's payloads and files are stored locally, so that the snapshot itself
    /// may be fetched.
    private boolean isReadyForSnapshot(FetchSnapshotRequestData request, int node) {
        var snapshot = request.topics().get(0).partitions().get(0).snapshotId();
        OffsetAndEpoch id = new OffsetAndEpoch(snapshot.endOffset(), snapshot.epoch());
        if (!group.info.isPlaced()) {
            return !group.remoteTail.defersSnapshot(id);
        }
        if (group.installDeferrals.get() > 0) {
            return false;
        }
        return snapshotFetcher.prepare(id, node);
    }

    /// Runs before the engine is polled; returns the nanoseconds until the next call is due.
    long tick() {
        long wait = Math.min(snapshotFetcher.tick(), group.remoteTail.tick(bulk));
        long now = group.clock.nanoTime();
        while (!delayedResponses.isEmpty() && delayedResponses.element().at - now <= 0) {
            DelayedResponse due = delayedResponses.remove();
            if (snapshotFetcher.consumeOutdated()
                    && due.response.data() instanceof FetchSnapshotResponseData snapshotResponse) {
                // This makes the engine start over with the leader's latest snapshot.
                snapshotResponse
                        .topics()
                        .forEach(
                                topic ->
                                        topic.partitions()
                                                .forEach(
                                                        each ->
                                                                each.setErrorCode(
                                                                        Errors.SNAPSHOT_NOT_FOUND
                                                                                .code())));
            }
            due.future.complete(due.response);
        }
        return delayedResponses.isEmpty()
                ? wait
                : Math.min(wait, delayedResponses.element().at - now);
    }

    /// Aborts a snapshot transfer, so that other groups can fetch theirs.
    void abortSnapshotFetch() {
        snapshotFetcher.reset();
    }

    /// Handles a request from `node`.
    void onRequest(int node, RaftFrame frame) {
        ApiKeys api = ApiKeys.forId(frame.api());
        if (api == ApiKeys.API_VERSIONS) {
            respond(node, frame, apiVersions());
            return;
        }
        ApiMessage message = api.messageType.newRequest();
        message.read(new ByteBufferAccessor(frame.body()), frame.version());
        if (message instanceof FetchRequestData fetch) {
            long offset = fetch.topics().get(0).partitions().get(0).fetchOffset();
            fetchOffsets.put(node, offset);
            group.replicationLatency.onFetch(
                    node, group.leaderTerm, offset, group.clock.nanoTime());
            heldFetches.onFetch(node, frame, fetch);
        }
        if (message instanceof EndQuorumEpochRequestData end && end.leaderEndpoints().isEmpty()) {
            // A receiver that does not yet know the leader as a voter would have no address for it.
            InetSocketAddress address = InitialVoters.addressOf(node);
            end.leaderEndpoints()
                    .add(
                            new EndQuorumEpochRequestData.LeaderEndpoint()
                                    .setName(LISTENER.value())
                                    .setHost(address.getHostString())
                                    .setPort(address.getPort()));
        }
        KafkaRaftClient<ByteBuffer> engine =
                Check.present(
                        client, "group %d: received a request before the engine started", group.id);
        if (message instanceof EndQuorumEpochRequestData end) {
            heldFetches.onRequestEnded(node);
            resignedTerm =
                    Math.max(resignedTerm, end.topics().get(0).partitions().get(0).leaderEpoch());
        }
        if (message instanceof VoteRequestData vote) {
            failover.onVoteRequest(vote);
            EngineAccess.forgetUnreachableLeader(engine, node, resignedTerm, time.milliseconds());
        }
        engine.handle(
                        new RaftRequest.Inbound(
                                LISTENER,
                                frame.correlationId(),
                                frame.version(),
                                message,
                                time.milliseconds()))
                .thenAccept(response -> respond(node, frame, response.data()));
    }

    private void respond(int node, RaftFrame request, ApiMessage message) {
        heldFetches.onResponded(node, request);
        ByteBuffer frame =
                RaftFrame.encode(
                        group.id,
                        RaftFrame.RESPONSE,
                        request.version(),
                        request.correlationId(),
                        request.incarnation(),
                        message);
        outbox.sendResponse(node, frame, syncPosition(message));
    }

    private long syncPosition(ApiMessage message) {
        if (message instanceof FetchResponseData fetched && isSuccessfulFetch(fetched)) {
            long highWatermark = fetched.responses().get(0).partitions().get(0).highWatermark();
            return rules.fetchResponseSyncPosition(
                    group.log.positionAfter(highWatermark - 1), store.writtenAt());
        }
        return rules.responseSyncPosition(
                ApiKeys.forId(message.apiKey()), group.journal.endOf(group.id));
    }

    /// Whether the response goes to a follower whose log matches the leader's, and so has batches
    /// or no new data.
    private static boolean isSuccessfulFetch(FetchResponseData fetched) {
        if (fetched.errorCode() != Errors.NONE.code() || fetched.responses().isEmpty()) {
            return false;
        }
        var partition = fetched.responses().get(0).partitions().get(0);
        return partition.errorCode() == Errors.NONE.code()
                && partition.divergingEpoch().epoch() < 0
                && partition.snapshotId().epoch() < 0;
    }

    /// Builds the ApiVersions response. The engine does not handle this request itself, but rejects
    /// a new voter whose response lacks the KRaft version range.
    private static ApiVersionsResponseData apiVersions() {
        SupportedVersionRange range = EngineAccess.KRAFT_VERSIONS;
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        response.supportedFeatures()
                .add(
                        new ApiVersionsResponseData.SupportedFeatureKey()
                                .setName(org.apache.kafka.server.common.KRaftVersion.FEATURE_NAME)
                                .setMinVersion(range.min())
                                .setMaxVersion(range.max()));
        return response;
    }

    @Override
    public ListenerName listenerName() {
        return LISTENER;
    }

    @Override
    public void close() {}

    private record DelayedResponse(
            long at,
            CompletableFuture<RaftResponse.Inbound> future,
            RaftResponse.Inbound response) {}

    private record InFlightRequest(
            RaftRequest.Outbound request, CompletableFuture<RaftResponse.Inbound> future) {}
}
