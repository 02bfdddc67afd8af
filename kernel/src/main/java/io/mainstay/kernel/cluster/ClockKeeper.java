package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.kernel.timer.ClusterTime;
import io.mainstay.kernel.timer.RetentionClock;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Keeps a node's [ClusterTime] current: it polls the clocks of the other nodes, and stores the
/// [RetentionClock] in the data directory. [#tick] is called by one thread.
public final class ClockKeeper implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClockKeeper.class);

    private static final String FILE = "clock";
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration TRUSTED_TICK = Duration.ofMillis(500);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(3);
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The time for which a cluster that has a leader waits for the clocks of most nodes.
    private static final long MAJORITY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The file is written when a value has changed by this much.
    private static final long STORE_STEP_MS = Duration.ofMinutes(5).toMillis();

    private record Stored(RetentionClock.State state, long rewoundMs) {
        static final Stored NONE = new Stored(RetentionClock.State.NONE, 0);
    }

    private final ClusterTime time;
    private final Platform platform;
    private final Set<Integer> polling = ConcurrentHashMap.newKeySet();
    private final CountDownLatch trusted = new CountDownLatch(1);
    private RetentionClock.State stored;
    private long storedRewoundMs;
    private Threads.Handle ticker = () -> {};
    private long polledAt;
    private long leaderlessAt;
    private boolean hadGap;

    private ClockKeeper(ClusterTime time, Platform platform) {
        this.time = time;
        this.platform = platform;
        this.stored = time.retention().state();
        this.storedRewoundMs = time.rewoundMs();
    }

    /// @param machine has the machine's own clock
    /// @param gapHold see [RetentionClock]
    public static ClockKeeper open(Platform machine, Duration gapHold) throws IOException {
        Stored stored = read(machine.disk());
        ClusterTime time =
                new ClusterTime(
                        machine.clock(),
                        ClusterDirectory.isDrill(machine.disk())
                                ? RetentionClock.stopped()
                                : new RetentionClock(stored.state, gapHold));
        time.adoptRewound(stored.rewoundMs);
        time.setPeers(PeerAddressBook.read(machine.disk()).others().keySet());
        return new ClockKeeper(time, machine);
    }

    public ClusterTime time() {
        return time;
    }

    /// Call it before the peer port opens.
    public void serve(PeerCalls calls) {
        calls.serve(
                CallKind.CLOCK,
                (_, _) ->
                        CompletableFuture.completedFuture(
                                ByteBuffer.allocate(3 * Long.BYTES)
                                        .putLong(time.machineMs())
                                        .putLong(time.retentionMs())
                                        .putLong(time.rewoundMs())
                                        .flip()));
    }

    /// Call it after a join, and before the raft groups start.
    ///
    /// @param peers the other nodes
    public void start(PeerCalls calls, Supplier<Set<Integer>> peers, RaftGroup meta) {
        polledAt = time.nanoTime();
        leaderlessAt = polledAt;
        tick(calls, peers.get(), meta);
        ticker =
                platform.threads()
                        .every(
                                "mainstay-clock",
                                TICK,
                                TRUSTED_TICK,
                                () -> {
                                    tick(calls, peers.get(), meta);
                                    return trusted.getCount() > 0;
                                });
    }

    /// Waits until the time is known, which takes a few seconds at most once `meta` has a leader.
    public void awaitTrusted() throws InterruptedException {
        if (!trusted.await(2 * MAJORITY_WAIT_NANOS, TimeUnit.NANOSECONDS)) {
            LOG.warn(
                    "The clocks of the other nodes are still unknown, so this node's raft groups continue from their last time");
        }
    }

    private void tick(PeerCalls calls, Set<Integer> peers, RaftGroup meta) {
        long now = time.nanoTime();
        time.setPeers(peers);
        time.update();
        if (time.isTrusted()) {
            trusted.countDown();
        } else if (!meta.hasLiveLeader()) {
            leaderlessAt = now;
        } else if (now - leaderlessAt > MAJORITY_WAIT_NANOS) {
            time.acceptMinority();
        }
        if (!time.isTrusted() || now - polledAt >= POLL_NANOS) {
            polledAt = now - Math.floorMod(now, POLL_NANOS);
            peers.forEach(node -> poll(calls, node));
        }
        RetentionClock.State state = time.retention().state();
        logGap(state);
        if (Math.abs(state.timeMs() - stored.timeMs()) > STORE_STEP_MS
                || Math.abs(state.gapMs() - stored.gapMs()) > STORE_STEP_MS
                || time.rewoundMs() != storedRewoundMs && state.timeMs() >= 0) {
            store(state);
        }
    }

    private void poll(PeerCalls calls, int node) {
        if (!polling.add(node)) {
            return;
        }
        long sentAt = time.nanoTime();
        calls.call(node, CallKind.CLOCK, ByteBuffer.allocate(0), POLL_TIMEOUT)
                .whenComplete(
                        (response, failure) -> {
                            polling.remove(node);
                            if (failure == null) {
                                time.onSample(node, sentAt, response.getLong(), response.getLong());
                                time.adoptRewound(response.getLong());
                            }
                        });
    }

    private void logGap(RetentionClock.State state) {
        boolean hasGap = state.gapMs() > 0;
        if (hasGap && !hadGap) {
            time.retention().describeGap().ifPresent(LOG::warn);
        } else if (hadGap && !hasGap) {
            LOG.info("Retention follows the clock again");
        }
        hadGap = hasGap;
    }

    /// A file that is missing or damaged only hides a gap before this start.
    private static Stored read(Disk disk) throws IOException {
        if (!disk.exists(FILE)) {
            return Stored.NONE;
        }
        ByteBuffer bytes = ByteBuffer.allocate(128);
        try (Disk.File file = disk.open(FILE, false)) {
            file.read(bytes, 0);
        }
        Matcher line =
                Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,18}) (\\d{1,18})\\s*")
                        .matcher(StandardCharsets.US_ASCII.decode(bytes.flip()));
        if (!line.matches()) {
            LOG.warn("Ignoring the damaged file {}", disk.describe(FILE));
            return Stored.NONE;
        }
        return new Stored(
                new RetentionClock.State(
                        Long.parseLong(line.group(1)),
                        Long.parseLong(line.group(2)),
                        Long.parseLong(line.group(3))),
                Long.parseLong(line.group(4)));
    }

    /// After a failure, the next start sees a larger gap.
    private void store(RetentionClock.State state) {
        stored = state;
        storedRewoundMs = time.rewoundMs();
        try {
            write(platform.disk(), state, storedRewoundMs);
        } catch (IOException e) {
            LOG.warn("Cannot store the time: {}", e.toString());
        }
    }

    /// Also records the time of a backup in the directory to which it is restored.
    public static void write(Disk disk, RetentionClock.State state) throws IOException {
        write(disk, state, 0);
    }

    private static void write(Disk disk, RetentionClock.State state, long rewoundMs)
            throws IOException {
        String line =
                state.timeMs()
                        + " "
                        + state.gapMs()
                        + " "
                        + state.heldMs()
                        + " "
                        + rewoundMs
                        + "\n";
        try (Disk.File file = disk.open(FILE + ".tmp", true)) {
            file.truncate(0);
            file.write(StandardCharsets.US_ASCII.encode(line), 0);
            file.sync();
        }
        disk.rename(FILE + ".tmp", FILE);
    }

    @Override
    public void close() {
        ticker.close();
    }
}
