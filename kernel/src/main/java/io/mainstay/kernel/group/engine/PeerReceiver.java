package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.group.transport.RaftFrame;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;

/// Passes the frames and connection events of the peer link to the engines, each on its driver.
record PeerReceiver(HostedGroups hosted, RaftSchedulerPool schedulers, PeerLink link)
        implements PeerLink.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(PeerReceiver.class);

    @Override
    public void onFrame(int node, ByteBuffer frame) {
        schedulers
                .of(RaftFrame.groupOf(frame))
                .runForOneGroup(
                        () -> {
                            try {
                                RaftFrame read = RaftFrame.decode(frame);
                                GroupRunner runner = hosted.find(read.group());
                                if (runner != null) {
                                    runner.engine().onFrame(node, read);
                                }
                            } catch (RuntimeException e) {
                                LOG.warn(
                                        "Dropped an unreadable raft frame from {}",
                                        link.displayName(node),
                                        e);
                            }
                        });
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
