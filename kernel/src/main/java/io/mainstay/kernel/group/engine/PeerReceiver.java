package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.group.transport.RaftFrame;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;

/// Passes the frames and connection events of the peer link to the engines, on the driver thread.
record PeerReceiver(HostedGroups hosted, RaftScheduler scheduler, PeerLink link)
        implements PeerLink.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(PeerReceiver.class);

    @Override
    public void onFrame(int node, ByteBuffer frame) {
        scheduler.runForOneGroup(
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
        scheduler.runOnDriver(
                () -> hosted.all().forEach(runner -> runner.engine().onDisconnected(node)));
    }

    @Override
    public void onConnectionRefused(int node) {
        scheduler.runOnDriver(
                () -> hosted.all().forEach(runner -> runner.engine().onConnectionRefused(node)));
    }
}
