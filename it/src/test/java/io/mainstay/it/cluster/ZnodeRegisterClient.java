package io.mainstay.it.cluster;

import io.mainstay.testkit.Conditions;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/// A ZooKeeper client with all nodes in its connect string. It owns an ephemeral znode, and it
/// writes, reads and watches a register znode that all clients share.
public final class ZnodeRegisterClient implements AutoCloseable {

    static final String REGISTER = "/register";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SESSION_MS = 40_000;

    /// The state that all clients share, including the highest version that any of them has seen.
    public static final class SharedState {
        final AtomicInteger version = new AtomicInteger();
        public final AtomicInteger operations = new AtomicInteger();
        final AtomicInteger expired = new AtomicInteger();
        public final List<String> violations = new java.util.concurrent.CopyOnWriteArrayList<>();

        /// Returns an action after which later versions may be lost.
        public Runnable mark() {
            int seen = version.get();
            return () -> version.set(seen);
        }
    }

    private final String addresses;
    private final Duration interval;
    private volatile ZooKeeper client;

    /// The latest version seen through the watch.
    volatile int watched = -1;

    private final String ephemeralPath;
    private final SharedState shared;
    private final Thread working;
    private final Thread watching;
    private volatile boolean stopped;

    ZnodeRegisterClient(String addresses, String name, SharedState shared) throws Exception {
        this(addresses, name, shared, Duration.ofMillis(5));
    }

    public ZnodeRegisterClient(String addresses, String name, SharedState shared, Duration interval)
            throws Exception {
        this.addresses = addresses;
        this.interval = interval;
        this.ephemeralPath = "/" + name;
        this.shared = shared;
        this.client = new ZooKeeper(addresses, SESSION_MS, this::onEvent);
        create(REGISTER, CreateMode.PERSISTENT);
        create(ephemeralPath, CreateMode.EPHEMERAL);
        this.working = Thread.ofPlatform().name(name).start(() -> runLoop(this::work));
        this.watching = Thread.ofPlatform().name(name + "-watch").start(() -> runLoop(this::watch));
    }

    private void onEvent(WatchedEvent event) {
        if (event.getState() == KeeperState.Expired) {
            shared.expired.incrementAndGet();
        }
    }

    private void create(String path, CreateMode mode) {
        Conditions.await(
                path,
                TIMEOUT,
                () -> {
                    try {
                        client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
                        return true;
                    } catch (KeeperException.NodeExistsException made) {
                        return !mode.isEphemeral() || keepIfOwned(path);
                    } catch (KeeperException.ConnectionLossException notYet) {
                        return false;
                    }
                });
    }

    /// Deletes the znode of a session that the client has abandoned, which would vanish when the
    /// cluster expires that session. Returns whether the current session owns the znode.
    private boolean keepIfOwned(String path) throws KeeperException, InterruptedException {
        Stat stat = new Stat();
        client.getData(path, false, stat);
        if (stat.getEphemeralOwner() == client.getSessionId()) {
            return true;
        }
        client.delete(path, -1);
        return false;
    }

    private interface Step {
        void run() throws KeeperException, InterruptedException;
    }

    private void runLoop(Step step) {
        while (!stopped) {
            ZooKeeper used = client;
            try {
                step.run();
            } catch (KeeperException.ConnectionLossException again) {
                Thread.yield();
            } catch (KeeperException.SessionExpiredException over) {
                renewSession(used);
            } catch (KeeperException | InterruptedException over) {
                return;
            }
        }
    }

    /// Opens a new session. ZooKeeper's client expires a session by itself after reaching no server
    /// for 4/3 of the session timeout.
    private synchronized void renewSession(ZooKeeper over) {
        if (client != over || stopped) {
            return;
        }
        try {
            over.close();
            client = new ZooKeeper(addresses, SESSION_MS, this::onEvent);
            create(ephemeralPath, CreateMode.EPHEMERAL);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException ends) {
            Thread.currentThread().interrupt();
        }
    }

    private void work() throws KeeperException, InterruptedException {
        int before = shared.version.get();
        int seenVersion;
        int min;
        if (ThreadLocalRandom.current().nextInt(3) == 0) {
            seenVersion = client.setData(REGISTER, new byte[0], -1).getVersion();
            min = before + 1;
        } else {
            sync();
            seenVersion = read();
            min = before;
        }
        if (seenVersion < min) {
            shared.violations.add(
                    "%s was told version %d after somebody had been told %d"
                            .formatted(ephemeralPath, seenVersion, before));
        }
        shared.version.accumulateAndGet(seenVersion, Math::max);
        shared.operations.incrementAndGet();
        Thread.sleep(interval);
    }

    private int read() throws KeeperException, InterruptedException {
        Stat stat = new Stat();
        client.getData(REGISTER, false, stat);
        return stat.getVersion();
    }

    private void sync() throws KeeperException, InterruptedException {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        client.sync(REGISTER, (code, path, context) -> done.complete(code), null);
        Code code = Code.get(done.join());
        if (code != Code.OK) {
            throw KeeperException.create(code);
        }
    }

    /// Blocks until the watch fires, so a lost watch blocks forever.
    private void watch() throws KeeperException, InterruptedException {
        Semaphore changed = new Semaphore(0);
        Stat stat = new Stat();
        client.getData(
                REGISTER,
                event -> {
                    if (event.getType() != EventType.None) {
                        changed.release();
                    }
                },
                stat);
        watched = stat.getVersion();
        changed.acquire();
    }

    /// Changes the register and returns its version.
    int change() {
        return Conditions.awaitValue(
                "a change of the register",
                TIMEOUT,
                () -> {
                    try {
                        return client.setData(REGISTER, new byte[0], -1).getVersion();
                    } catch (KeeperException.ConnectionLossException again) {
                        return null;
                    }
                });
    }

    /// Returns the servers' ports, parsed from `/zookeeper/config` by ZooKeeper's own class.
    Set<Integer> serverPorts() throws Exception {
        Properties servers = new Properties();
        servers.load(new ByteArrayInputStream(client.getData("/zookeeper/config", false, null)));
        return servers.isEmpty()
                ? Set.of()
                : new QuorumMaj(servers)
                        .getAllMembers().values().stream()
                                .map(server -> server.clientAddr.getPort())
                                .collect(Collectors.toSet());
    }

    /// Returns the children of the root, read after a `sync`.
    public List<String> rootChildren() {
        return Conditions.awaitValue(
                "the children of the root",
                TIMEOUT,
                () -> {
                    try {
                        sync();
                        return client.getChildren("/", false);
                    } catch (KeeperException.ConnectionLossException again) {
                        return null;
                    }
                });
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        working.interrupt();
        watching.interrupt();
        working.join();
        watching.join();
        client.close();
    }
}
