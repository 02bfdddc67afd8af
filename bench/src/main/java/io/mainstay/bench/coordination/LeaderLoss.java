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

/// The leader of three servers is killed while a stock client writes: how long it could not, and whether sessions ended.
final class LeaderLoss {

    private static final int SESSION_MS = 10_000;
    private static final int QUIET_MS = 2_000;
    private static final int PAUSE_MS = 5;

    private LeaderLoss() {}

    static void run(Ensemble servers) throws Exception {
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < Ensemble.SIZE; i++) {
            addresses.add("127.0.0.1:" + servers.port(i));
        }
        AtomicInteger ended = new AtomicInteger();
        try (ZooKeeper client =
                new ZooKeeper(
                        String.join(",", addresses),
                        SESSION_MS,
                        event -> {
                            if (event.getState() == KeeperState.Expired) {
                                ended.incrementAndGet();
                            }
                        })) {
            AtomicLong written = new AtomicLong();
            AtomicLong longest = new AtomicLong();
            Thread writer = Thread.ofVirtual().start(() -> write(client, written, longest));
            await(written, System.nanoTime());
            Thread.sleep(QUIET_MS);
            longest.set(0);
            int leader = servers.leader();
            long killed = System.nanoTime();
            servers.kill(leader);
            await(written, killed);
            Thread.sleep(QUIET_MS);
            writer.interrupt();
            writer.join();
            System.out.printf(
                    "%-9s its leader is killed: no change for %,d ms; %d sessions ended%n",
                    servers.name(), longest.get() / 1_000_000, ended.get());
            servers.startAgain(leader);
        }
    }

    /// Waits for a change that was answered after `since`.
    private static void await(AtomicLong written, long since) throws InterruptedException {
        while (written.get() == 0 || written.get() - since < 0) {
            Thread.sleep(PAUSE_MS);
        }
    }

    private static void write(ZooKeeper client, AtomicLong written, AtomicLong longest) {
        String path = "/lost" + System.nanoTime();
        boolean made = false;
        while (!Thread.currentThread().isInterrupted()) {
            try {
                if (made) {
                    client.setData(path, new byte[1], -1);
                } else {
                    client.create(
                            path, new byte[1], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                    made = true;
                }
                long now = System.nanoTime();
                long before = written.getAndSet(now);
                longest.accumulateAndGet(before == 0 ? 0 : now - before, Math::max);
                Thread.sleep(PAUSE_MS);
            } catch (KeeperException.NodeExistsException unanswered) {
                made = true;
            } catch (KeeperException lost) {
                // The client looks for another server; this asks again at once.
            } catch (InterruptedException ending) {
                return;
            }
        }
    }
}
