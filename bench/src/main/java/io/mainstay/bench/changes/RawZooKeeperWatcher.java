package io.mainstay.bench.changes;

import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A subscriber that uses only the plain ZooKeeper client: one watch on all children, and one read
/// per created znode, because events carry no data. This is less work than a Curator `ServiceCache`
/// does.
final class RawZooKeeperWatcher implements AutoCloseable {

    private static final int SESSION_MS = 60_000;

    /// Receives the changes that this watcher sees.
    interface ChangeListener {
        void onChange(int subscriber, String id, boolean present);
    }

    private final ZooKeeper zooKeeper;
    private final String path;
    private final ChangeListener listener;
    private final int subscriberId;
    private final CountDownLatch connected = new CountDownLatch(1);

    RawZooKeeperWatcher(int port, String path, ChangeListener listener, int subscriberId)
            throws Exception {
        this.path = path;
        this.listener = listener;
        this.subscriberId = subscriberId;
        zooKeeper = new ZooKeeper("127.0.0.1:" + port, SESSION_MS, event -> connected.countDown());
        if (!connected.await(60, TimeUnit.SECONDS)) {
            throw new IOException("Failed to connect to ZooKeeper within 60 s");
        }
        zooKeeper.addWatch(path, this::onEvent, AddWatchMode.PERSISTENT_RECURSIVE);
    }

    private void onEvent(WatchedEvent event) {
        if (event.getPath() == null || event.getPath().length() <= path.length()) {
            return;
        }
        String id = event.getPath().substring(path.length() + 1);
        if (event.getType() == EventType.NodeDeleted) {
            listener.onChange(subscriberId, id, false);
        } else if (event.getType() == EventType.NodeCreated) {
            zooKeeper.getData(
                    event.getPath(),
                    false,
                    (result, znodePath, context, data, stat) -> {
                        if (result == 0) {
                            listener.onChange(subscriberId, id, true);
                        }
                    },
                    null);
        }
    }

    @Override
    public void close() throws InterruptedException {
        zooKeeper.close();
    }
}
