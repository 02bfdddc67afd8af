package io.mainstay.coordination.service;

import static io.mainstay.coordination.service.SimulatedTree.MS;
import static io.mainstay.coordination.service.SimulatedTree.SESSION_MS;
import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.coordination.api.Change;
import io.mainstay.coordination.api.ChangeResult;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.service.SimulatedTree.Node;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Identity;
import io.mainstay.coordination.tree.Znode;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A client of a simulated tree, as ZooKeeper's are: it beats, goes to another node when its own is silent, and begins anew when its session is over. Meanwhile it changes
/// and reads a register, and takes a lock in turn with others. Its own time is that of the simulation.
final class SimulatedClient {

    private static final String REGISTER = "/register";
    private static final long STEP = 50 * MS;
    private static final long BEAT = SESSION_MS * MS / 4;
    private static final long SILENCE = SESSION_MS * MS * 2 / 3;
    private static final List<Acl> OPEN = List.of(new Acl(Acl.ALL, Identity.ANYONE));

    private final SimulatedTree tree;
    private final List<SimulatedClient> all;
    private final RandomGenerator random;

    private @Nullable Node at;
    private SessionOutcome.@Nullable Open session;

    /// What was asked before another node was chosen is answered to nobody.
    private int attempt;

    private long attemptAt = Long.MIN_VALUE / 2;
    private long nextBeat;

    /// When the last question began by which the session was promised.
    private long sure;

    private boolean busy;
    private long holding;
    private int wishes;

    /// Holder of a wish for the lock of which it is not known what became; empty: there is none. It is asked for again.
    private String wish = "";

    /// It began to give the lock back, and does not know whether that was heard. Who asked for the lock again in the same name would lose it to the old call.
    private boolean returns;

    private long lastToken;

    int expired;
    int answers;

    SimulatedClient(SimulatedTree tree, List<SimulatedClient> all, RandomGenerator random) {
        this.tree = tree;
        this.all = all;
        this.random = random;
    }

    /// `now` is when it happens.
    void step(long now, BiConsumer<Long, Runnable> later) {
        if (at != null && !at.host.isAlive() || session != null && now - sure > SILENCE) {
            leave(now);
        }
        if (at == null) {
            if (now - attemptAt > SILENCE) {
                connect(now);
            }
        } else {
            if (now >= nextBeat) {
                nextBeat = now + BEAT;
                beat(now);
            }
            if (!busy && random.nextInt(4) == 0) {
                busy = true;
                work(now, later);
            }
        }
        later.accept(STEP, () -> step(now + STEP, later));
    }

    private void leave(long now) {
        at = null;
        attempt++;
        busy = false;
        attemptAt = Math.min(attemptAt, now - SILENCE + random.nextLong(SILENCE / 4));
    }

    /// Asks a node; its answer may be lost on the way back, or come to nobody.
    private <T> void ask(Node node, Consumer<Consumer<T>> question, Consumer<T> answer) {
        int asked = attempt;
        node.host.schedule(
                random.nextLong(2 * MS),
                () ->
                        question.accept(
                                said ->
                                        node.host.scheduleExternal(
                                                random.nextLong(2 * MS),
                                                () -> {
                                                    if (asked == attempt) {
                                                        answer.accept(said);
                                                    }
                                                })));
    }

    private void connect(long now) {
        List<Node> nodes = tree.living();
        if (nodes.isEmpty()) {
            return;
        }
        Node node = nodes.get(random.nextInt(nodes.size()));
        attempt++;
        attemptAt = now;
        SessionOutcome.Open had = session;
        this.<SessionOutcome>ask(
                node,
                done -> {
                    if (had == null) {
                        node.service().open(SESSION_MS, done);
                    } else {
                        node.service().attach(had.session(), had.password(), SESSION_MS, done);
                    }
                },
                outcome -> connected(now, node, outcome));
    }

    private void connected(long asked, Node node, SessionOutcome outcome) {
        switch (outcome) {
            case SessionOutcome.Open open -> {
                at = node;
                session = open;
                promised(asked);
                nextBeat = asked + BEAT;
            }
            case SessionOutcome.Expired _ -> {
                require(session != null, "a new session was over");
                expired++;
                session = null;
                holding = 0;
                wish = "";
                returns = false;
            }
            case SessionOutcome.Unavailable _ -> {}
        }
    }

    private void promised(long asked) {
        sure = Math.max(sure, asked);
        answers++;
        tree.promised(session().session(), asked);
    }

    private SessionOutcome.Open session() {
        if (session == null) {
            throw new IllegalStateException("no session");
        }
        return session;
    }

    private void beat(long now) {
        Node node = at;
        if (node != null) {
            long id = session().session();
            this.<Boolean>ask(
                    node,
                    done -> node.service().beat(id, done),
                    lives -> {
                        if (lives) {
                            promised(now);
                        } else {
                            leave(now);
                        }
                    });
        }
    }

    private void work(long now, BiConsumer<Long, Runnable> later) {
        Node node = at;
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
        Change change =
                before < 0
                        ? new Change.Create(REGISTER, new byte[0], OPEN, CreateMode.PERSISTENT, 0)
                        : new Change.SetData(REGISTER, new byte[0], -1);
        SessionOutcome.Open open = session();
        this.<WriteOutcome>ask(
                node,
                done ->
                        node.service()
                                .write(
                                        open.session(),
                                        open.generation(),
                                        List.of(Identity.ANYONE),
                                        List.of(change),
                                        done),
                outcome -> {
                    busy = false;
                    if (outcome.results().getFirst() instanceof ChangeResult.Changed changed) {
                        seen(changed.node().version(), before + 1);
                    } else if (outcome.results().getFirst() instanceof ChangeResult.Created) {
                        seen(0, 0);
                    }
                });
    }

    private void seen(long version, long least) {
        require(
                version >= least,
                "version %d was told, though somebody had been told %d before the question",
                version,
                least);
        tree.version = Math.max(tree.version, version);
    }

    /// As a client does that wants to see what everybody was told: `sync` first.
    private void read(Node node) {
        long before = tree.version;
        this.<Long>ask(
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
                                        why -> done.accept(Long.MAX_VALUE)),
                version -> {
                    busy = false;
                    if (version < Long.MAX_VALUE) {
                        seen(version, before);
                    }
                });
    }

    private void lock(Node node, long now, BiConsumer<Long, Runnable> later) {
        long before = tree.token;
        long id = session().session();
        if (returns) {
            release(node, id, wish);
            return;
        }
        wish = wish.isEmpty() ? "h" + ++wishes : wish;
        String holder = wish;
        LockRequest request =
                new LockRequest(id, "lock", holder, LockRequest.ALL, LockRequest.ALL, "");
        this.<LockOutcome>ask(
                node,
                done -> node.service().locks().acquire(request, 300, done),
                outcome -> {
                    if (outcome instanceof LockOutcome.Granted(long token)) {
                        granted(node, token, before);
                        later.accept(
                                random.nextLong(100 * MS), () -> giveBack(node, id, holder, token));
                    } else {
                        wish = outcome instanceof LockOutcome.Busy ? "" : wish;
                        busy = false;
                    }
                });
    }

    private void granted(Node node, long token, long before) {
        require(token > before || token == lastToken, "token %d came after %d", token, before);
        lastToken = token;
        tree.token = Math.max(tree.token, token);
        tree.handOvers++;
        holding = token;
        long now = node.host.nanos();
        for (SimulatedClient other : all) {
            require(
                    other == this
                            || other.holding == 0
                            || tree.hasEnded(session().session())
                            || now >= other.sure + SESSION_MS * MS,
                    "%d has the lock while another may believe that it has it with %d",
                    token,
                    other.holding);
        }
    }

    private void giveBack(Node node, long id, String holder, long token) {
        if (holding != token) {
            return;
        }
        // From here on it does nothing that the lock guards.
        holding = 0;
        returns = true;
        release(node, id, holder);
    }

    private void release(Node node, long id, String holder) {
        this.<LockOutcome>ask(
                node,
                done -> node.service().locks().release(id, "lock", holder, done),
                outcome -> {
                    returns = outcome instanceof LockOutcome.Refused;
                    wish = returns ? wish : "";
                    busy = false;
                });
    }
}
