package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.transport.HeldFetch;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.group.transport.RaftFrame;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Passes the frames and connection events of the peer link to the engines, each on its driver.
record PeerReceiver(HostedGroups hosted, RaftSchedulerPool schedulers, PeerLink link)
        implements PeerLink.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(PeerReceiver.class);

    @Override
    public void onFrame(int node, ByteBuffer frame) {
        guarded(node, () -> route(node, RaftFrame.decode(frame)));
    }

    private void route(int node, RaftFrame frame) {
        boolean isRequest = frame.kind() == RaftFrame.HEARTBEAT_REQUEST;
        if (!isRequest && frame.kind() != RaftFrame.HEARTBEAT_RESPONSE) {
            schedulers
                    .of(frame.group())
                    .runForOneGroup(() -> guarded(node, () -> dispatch(node, frame)));
            return;
        }
        // The sender may have other shards than this node.
        Map<RaftScheduler, List<HeldFetch>> byShard = new LinkedHashMap<>();
        for (HeldFetch fetch : HeldFetch.readAll(frame.body())) {
            byShard.computeIfAbsent(schedulers.of(fetch.group()), _ -> new ArrayList<>())
                    .add(fetch);
        }
        byShard.forEach(
                (shard, fetches) ->
                        shard.runForOneGroup(
                                () ->
                                        shard.heartbeats.onHeartbeat(
                                                node, isRequest, fetches, hosted)));
    }

    private void dispatch(int node, RaftFrame frame) {
        GroupRunner runner = hosted.find(frame.group());
        if (runner != null) {
            runner.engine().onFrame(node, frame);
        }
    }

    private void guarded(int node, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.warn("Dropped an unreadable raft frame from {}", link.displayName(node), e);
        }
    }

    @Override
    public void onDisconnected(int node) {
        schedulers.forEachEngine(engine -> engine.onDisconnected(node));
    }

    @Override
    public void onConnectionRefused(int node) {
        schedulers.forEachEngine(engine -> engine.onConnectionRefused(node));
    }
}
