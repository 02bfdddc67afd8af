package io.mainstay.bench.coordination;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Kills the leader of a three-server ensemble while a stock client writes. Measures how long
/// writes are unavailable and whether sessions expire.
final class ZooKeeperFailoverScenario {

    private static final int SESSION_MS = 10_000;
    private static final int QUIET_MS = 2_000;
    private static final int PAUSE_MS = 5;

    private ZooKeeperFailoverScenario() {}

    static void run(BenchEnsemble ensemble) throws Exception {
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < BenchEnsemble.SIZE; i++) {
            addresses.add("127.0.0.1:" + ensemble.port(i));
        }
        AtomicInteger expiredSessions = new AtomicInteger();
        try (ZooKeeper client =
                new ZooKeeper(
                        String.join(",", addresses),
                        SESSION_MS,
                        event -> {
                            if (event.getState() == KeeperState.Expired) {
                                expiredSessions.incrementAndGet();
                            }
                        })) {
            AtomicLong lastWriteNanos = new AtomicLong();
            AtomicLong longestGapNanos = new AtomicLong();
            Thread writer =
                    Thread.ofVirtual()
                            .start(() -> writeLoop(client, lastWriteNanos, longestGapNanos));
            awaitWriteAfter(lastWriteNanos, System.nanoTime());
            Thread.sleep(QUIET_MS);
            longestGapNanos.set(0);
            int leader = ensemble.findLeader();
            long killedAtNanos = System.nanoTime();
            ensemble.kill(leader);
            awaitWriteAfter(lastWriteNanos, killedAtNanos);
            Thread.sleep(QUIET_MS);
            writer.interrupt();
            writer.join();
            System.out.printf(
                    "%-9s leader killed: writes unavailable for %,d ms; %d sessions expired%n",
                    ensemble.name(), longestGapNanos.get() / 1_000_000, expiredSessions.get());
            ensemble.restart(leader);
        }
    }

    /// Waits for a write that was acknowledged after `since`.
    private static void awaitWriteAfter(AtomicLong lastWriteNanos, long since)
            throws InterruptedException {
        while (lastWriteNanos.get() == 0 || lastWriteNanos.get() - since < 0) {
            Thread.sleep(PAUSE_MS);
        }
    }

    private static void writeLoop(
            ZooKeeper client, AtomicLong lastWriteNanos, AtomicLong longestGapNanos) {
        String path = "/lost" + System.nanoTime();
        boolean created = false;
        while (!Thread.currentThread().isInterrupted()) {
            try {
                if (created) {
                    client.setData(path, new byte[1], -1);
                } else {
                    client.create(
                            path, new byte[1], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                    created = true;
                }
                long now = System.nanoTime();
                long before = lastWriteNanos.getAndSet(now);
                longestGapNanos.accumulateAndGet(before == 0 ? 0 : now - before, Math::max);
                Thread.sleep(PAUSE_MS);
            } catch (KeeperException.NodeExistsException alreadyCreated) {
                created = true;
            } catch (KeeperException e) {
                // The client reconnects to another server; retry immediately.
            } catch (InterruptedException interrupted) {
                return;
            }
        }
    }
}
