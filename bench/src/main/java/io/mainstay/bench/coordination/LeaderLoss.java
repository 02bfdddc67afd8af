package io.mainstay.bench.coordination;

import io.mainstay.bench.registry.ProcessUse;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Three servers: changes and reads at their leader, then that is killed while a stock client writes. How long it could not, and whether sessions ended.
///
/// @param warmUp seconds of each load before it is measured
record LeaderLoss(int seconds, int warmUp, int rounds) {

    private static final int SESSION_MS = 10_000;
    private static final int CLIENTS = 16;
    private static final int SERVERS_WARM_UP = 4;
    private static final int QUIET_MS = 2_000;
    private static final int PAUSE_MS = 5;
    private static final int AGAIN_MS = 20;

    void run(Ensemble servers) throws Exception {
        for (String what : List.of("set", "create", "get")) {
            // Compiled code is what is compared. Three JVMs take long for the way of a change.
            int warming = what.equals("set") ? SERVERS_WARM_UP * warmUp : warmUp;
            new Load(what, CLIENTS, 1, warming).run(servers.port(leader(servers)));
            int leader = leader(servers);
            double before = cpuSeconds(servers);
            Load.Result result = new Load(what, CLIENTS, 1, seconds).run(servers.port(leader));
            System.out.printf(
                    "%-9s %-7s %,9.0f each s %10.1f CPU us each, of all three%n",
                    servers.name(),
                    what,
                    result.requests() / result.seconds(),
                    (cpuSeconds(servers) - before) * 1e6 / result.requests());
        }
        for (int round = 0; round < rounds; round++) {
            lose(servers);
        }
    }

    private static double cpuSeconds(Ensemble servers) throws IOException {
        double all = 0;
        for (int i = 0; i < Ensemble.SIZE; i++) {
            all += ProcessUse.cpuSeconds(servers.pid(i));
        }
        return all;
    }

    /// By the word `srvr`, which both sorts of servers answer.
    private static int leader(Ensemble servers) throws IOException, InterruptedException {
        while (true) {
            for (int i = 0; i < Ensemble.SIZE; i++) {
                try (Socket socket =
                        new Socket(InetAddress.getLoopbackAddress(), servers.port(i))) {
                    socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
                    byte[] answer = socket.getInputStream().readAllBytes();
                    if (new String(answer, StandardCharsets.US_ASCII).contains("Mode: leader")) {
                        return i;
                    }
                }
            }
            Thread.sleep(AGAIN_MS);
        }
    }

    private static void lose(Ensemble servers) throws Exception {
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
            int leader = leader(servers);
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
