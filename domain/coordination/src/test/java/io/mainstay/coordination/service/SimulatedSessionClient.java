package io.mainstay.coordination.service;

import static io.mainstay.coordination.service.SimulatedTree.MS;
import static io.mainstay.coordination.service.SimulatedTree.SESSION_MS;
import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.service.SimulatedTree.Node;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.Znode;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A simulated client that behaves like ZooKeeper's: it sends heartbeats, fails over when its node
/// is unreachable, and opens a new session after an expiry. Meanwhile it writes and reads a
/// register and competes for a lock. It uses the simulation's clock.
final class SimulatedSessionClient {

    private static final String REGISTER = "/register";
    private static final long STEP = 50 * MS;
    private static final long HEARTBEAT = SESSION_MS * MS / 4;
    private static final long READ_TIMEOUT = SESSION_MS * MS * 2 / 3;
    private static final List<Acl> OPEN = List.of(new Acl(Acl.ALL, AclIdentity.ANYONE));

    private final SimulatedTree tree;
    private final List<SimulatedSessionClient> all;
    private final RandomGenerator random;

    private @Nullable Node connectedNode;
    private SessionOutcome.@Nullable Open session;

    /// Increases on failover, so that responses from the previous node are dropped.
    private int attempt;

    private long attemptAt = Long.MIN_VALUE / 2;
    private long nextHeartbeat;

    /// The start time of the last request that confirmed the session.
    private long lastConfirmedAt;

    private boolean busy;
    private long heldToken;
    private int holderCount;

    /// The holder name of an acquire with an unknown outcome, which is retried; empty if there is
    /// none.
    private String pendingHolder = "";

    /// Set while the outcome of a release is unknown. Acquiring again under the same holder name
    /// could lose the lock to that delayed release.
    private boolean releasing;

    private long lastToken;

    int expired;
    int confirmations;

    SimulatedSessionClient(
            SimulatedTree tree, List<SimulatedSessionClient> all, RandomGenerator random) {
        this.tree = tree;
        this.all = all;
        this.random = random;
    }

    /// Runs one step at the simulated time `now`.
    void step(long now, BiConsumer<Long, Runnable> later) {
        if (connectedNode != null && !connectedNode.host.isAlive()
                || session != null && now - lastConfirmedAt > READ_TIMEOUT) {
            disconnect(now);
        }
        if (connectedNode == null) {
            if (now - attemptAt > READ_TIMEOUT) {
                connect(now);
            }
        } else {
            if (now >= nextHeartbeat) {
                nextHeartbeat = now + HEARTBEAT;
                heartbeat(now);
            }
            if (!busy && random.nextInt(4) == 0) {
                busy = true;
                work(now, later);
            }
        }
        later.accept(STEP, () -> step(now + STEP, later));
    }

    private void disconnect(long now) {
        connectedNode = null;
        attempt++;
        busy = false;
        attemptAt = Math.min(attemptAt, now - READ_TIMEOUT + random.nextLong(READ_TIMEOUT / 4));
    }

    /// Sends a request to a node. The response may be lost, or dropped after a failover.
    private <T> void call(Node node, Consumer<Consumer<T>> request, Consumer<T> response) {
        int asked = attempt;
        node.host.schedule(
                random.nextLong(2 * MS),
                () ->
                        request.accept(
                                result ->
                                        node.host.scheduleExternal(
                                                random.nextLong(2 * MS),
                                                () -> {
                                                    if (asked == attempt) {
                                                        response.accept(result);
                                                    }
                                                })));
    }

    private void connect(long now) {
        List<Node> nodes = tree.liveNodes();
        if (nodes.isEmpty()) {
            return;
        }
        Node node = nodes.get(random.nextInt(nodes.size()));
        attempt++;
        attemptAt = now;
        SessionOutcome.Open previous = session;
        this.<SessionOutcome>call(
                node,
                done -> {
                    if (previous == null) {
                        node.service().openSession(SESSION_MS, done);
                    } else {
                        node.service()
                                .attachSession(
                                        previous.session(), previous.password(), SESSION_MS, done);
                    }
                },
                outcome -> onConnected(now, node, outcome));
    }

    private void onConnected(long asked, Node node, SessionOutcome outcome) {
        switch (outcome) {
            case SessionOutcome.Open open -> {
                connectedNode = node;
                session = open;
                onSessionConfirmed(asked);
                nextHeartbeat = asked + HEARTBEAT;
            }
            case SessionOutcome.Expired _ -> {
                require(session != null, "a new session was over");
                expired++;
                session = null;
                heldToken = 0;
                pendingHolder = "";
                releasing = false;
            }
            case SessionOutcome.Unavailable _ -> {}
        }
    }

    private void onSessionConfirmed(long asked) {
        lastConfirmedAt = Math.max(lastConfirmedAt, asked);
        confirmations++;
        tree.checkConfirmation(session().session(), asked);
    }

    private SessionOutcome.Open session() {
        if (session == null) {
            throw new IllegalStateException("no session");
        }
        return session;
    }

    private void heartbeat(long now) {
        Node node = connectedNode;
        if (node != null) {
            long id = session().session();
            this.<Boolean>call(
                    node,
                    done -> node.service().heartbeat(id, done),
                    isAlive -> {
                        if (isAlive) {
                            onSessionConfirmed(now);
                        } else {
                            disconnect(now);
                        }
                    });
        }
    }

    private void work(long now, BiConsumer<Long, Runnable> later) {
        Node node = connectedNode;
        if (node == null) {
            return;
        }
        switch (random.nextInt(4)) {
            case 0 -> write(node);
            case 1 -> read(node);
            default -> lock(node, now, later);
        }
    }

    private void write(Node node) {
        long before = tree.version;
        ZnodeChange change =
                before < 0
                        ? new ZnodeChange.Create(
                                REGISTER, new byte[0], OPEN, CreateMode.PERSISTENT, 0)
                        : new ZnodeChange.SetData(REGISTER, new byte[0], -1);
        SessionOutcome.Open open = session();
        this.<WriteOutcome>call(
                node,
                done ->
                        node.service()
                                .write(
                                        open.session(),
                                        open.generation(),
                                        List.of(AclIdentity.ANYONE),
                                        List.of(change),
                                        done),
                outcome -> {
                    busy = false;
                    if (outcome.results().getFirst() instanceof ZnodeChangeResult.Changed changed) {
                        checkVersion(changed.node().version(), before + 1);
                    } else if (outcome.results().getFirst() instanceof ZnodeChangeResult.Created) {
                        checkVersion(0, 0);
                    }
                });
    }

    private void checkVersion(long version, long min) {
        require(
                version >= min,
                "version %d was told, though somebody had been told %d before the question",
                version,
                min);
        tree.version = Math.max(tree.version, version);
    }

    /// Performs a linearizable read by calling `sync` first.
    private void read(Node node) {
        long before = tree.version;
        this.<Long>call(
                node,
                done ->
                        node.service()
                                .sync(
                                        () -> {
                                            Znode register = node.watches.tree().find(REGISTER);
                                            done.accept(
                                                    register == null
                                                            ? -1L
                                                            : (long) register.version());
                                        },
                                        reason -> done.accept(Long.MAX_VALUE)),
                version -> {
                    busy = false;
                    if (version < Long.MAX_VALUE) {
                        checkVersion(version, before);
                    }
                });
    }

    private void lock(Node node, long now, BiConsumer<Long, Runnable> later) {
        long before = tree.token;
        long id = session().session();
        if (releasing) {
            release(node, id, pendingHolder);
            return;
        }
        pendingHolder = pendingHolder.isEmpty() ? "h" + ++holderCount : pendingHolder;
        String holder = pendingHolder;
        LockRequest request =
                new LockRequest(id, "lock", holder, LockRequest.ALL, LockRequest.ALL, "");
        this.<LockOutcome>call(
                node,
                done -> node.service().locks().acquire(request, 300, done),
                outcome -> {
                    if (outcome instanceof LockOutcome.Granted(long token)) {
                        onGranted(node, token, before);
                        later.accept(
                                random.nextLong(100 * MS),
                                () -> startRelease(node, id, holder, token));
                    } else {
                        pendingHolder = outcome instanceof LockOutcome.Busy ? "" : pendingHolder;
                        busy = false;
                    }
                });
    }

    private void onGranted(Node node, long token, long before) {
        require(token > before || token == lastToken, "token %d came after %d", token, before);
        lastToken = token;
        tree.token = Math.max(tree.token, token);
        tree.grants++;
        heldToken = token;
        long now = node.host.nanos();
        for (SimulatedSessionClient other : all) {
            require(
                    other == this
                            || other.heldToken == 0
                            || tree.hasEnded(session().session())
                            || now >= other.lastConfirmedAt + SESSION_MS * MS,
                    "%d has the lock while another may believe that it has it with %d",
                    token,
                    other.heldToken);
        }
    }

    private void startRelease(Node node, long id, String holder, long token) {
        if (heldToken != token) {
            return;
        }
        // The client leaves its critical section here.
        heldToken = 0;
        releasing = true;
        release(node, id, holder);
    }

    private void release(Node node, long id, String holder) {
        this.<LockOutcome>call(
                node,
                done -> node.service().locks().release(id, "lock", holder, done),
                outcome -> {
                    releasing = outcome instanceof LockOutcome.Rejected;
                    pendingHolder = releasing ? pendingHolder : "";
                    busy = false;
                });
    }
}
