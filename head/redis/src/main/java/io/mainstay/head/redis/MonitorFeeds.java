package io.mainstay.head.redis;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.ConnectionQuery;
import io.mainstay.keyspace.api.ScriptCall;
import io.mainstay.platform.Clock;
import io.netty.util.NetUtil;

import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// Buffers this node's commands for each `MONITOR` client of the cluster, until its node polls.
/// Without such a client, a command costs one volatile read. Thread-safe.
final class MonitorFeeds {
    static final List<byte[]> POLL = List.of(Bytes.latin1("monitor"));
    static final List<byte[]> STOP = List.of(Bytes.latin1("monitor"), Bytes.latin1("stop"));

    /// The line that reports missing commands.
    static final String OVERFLOW = "";

    private static final int MAX_FEEDS = 16;
    private static final int MAX_PAGES = 16;
    private static final int MAX_ARGUMENTS = 128;
    private static final int MAX_ARGUMENT_BYTES = 1_024;
    private static final int LINE_BYTES = 48;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final String ESCAPED = "\\\"\n\r\t\007\b";
    private static final String ESCAPES = "\\\"nrtab";

    private static final class Feed {
        final String namespace;
        final ArrayDeque<String> lines = new ArrayDeque<>();
        long polledNanos;
        boolean hasOverflowed;

        Feed(String namespace) {
            this.namespace = namespace;
        }
    }

    private final Clock clock;
    private final MemoryPool pool;

    /// By the monitor's connection id. Guarded by this, like `lastMicros`.
    private final Map<Long, Feed> feeds = new HashMap<>();

    private long lastMicros;
    private volatile boolean isActive;

    MonitorFeeds(Clock clock, MemoryPool pool) {
        this.clock = clock;
        this.pool = pool;
    }

    static boolean isPoll(ConnectionQuery query) {
        return Arrays.equals(query.arguments().getFirst(), POLL.getFirst());
    }

    boolean isActive() {
        return isActive;
    }

    void onCommand(RedisConnection connection, int database, byte[][] args) {
        onCommand(connection, database, false, args);
    }

    void onScriptCall(RedisConnection connection, ScriptCall call) {
        onCommand(connection, call.database(), true, call.arguments());
    }

    private void onCommand(
            RedisConnection connection, int database, boolean isScript, byte[][] args) {
        if (isActive
                && connection.login().isLoggedIn()
                && !connection.isSentinelPort()
                && !connection.monitor().isOn()) {
            String source =
                    isScript
                            ? "lua"
                            : NetUtil.toSocketAddressString(connection.channel().remoteAddress());
            StringBuilder line = new StringBuilder(" [" + database + " " + source + "]");
            CommandExcerpt.of(args, MAX_ARGUMENTS, MAX_ARGUMENT_BYTES)
                    .forEach(word -> quote(word, line));
            add(connection.login().namespace(), line);
        }
    }

    private static void quote(String word, StringBuilder line) {
        line.append(" \"");
        for (int i = 0; i < word.length(); i++) {
            char next = word.charAt(i);
            if (ESCAPED.indexOf(next) >= 0) {
                line.append('\\').append(ESCAPES.charAt(ESCAPED.indexOf(next)));
            } else if (next < ' ' || next > '~') {
                line.append("\\x").append(HexFormat.of().toHexDigits((byte) next));
            } else {
                line.append(next);
            }
        }
        line.append('"');
    }

    /// Timestamps increase, so that sorting the lines of all nodes keeps each node's order.
    private synchronized void add(String namespace, CharSequence command) {
        lastMicros = Math.max(lastMicros + 1, 1000 * clock.wallMs());
        String line = BigDecimal.valueOf(lastMicros, 6).toPlainString() + command;
        for (Feed feed : feeds.values()) {
            if (feed.namespace.equals(namespace)) {
                // The other half is for subscribers.
                feed.hasOverflowed |= pool.usedBytes() > pool.limitBytes() / 2;
                if (!feed.hasOverflowed) {
                    pool.add((long) LINE_BYTES + line.length());
                    feed.lines.add(line);
                }
            }
        }
    }

    synchronized ConnectionQuery.Page poll(ConnectionQuery query) {
        Feed feed = feeds.computeIfAbsent(query.caller(), _ -> new Feed(query.namespace()));
        if (feed.hasOverflowed
                || feeds.size() > MAX_FEEDS
                || query.arguments().size() == STOP.size()
                || !feed.namespace.equals(query.namespace())) {
            remove(query.caller());
            return new ConnectionQuery.Page(List.of(OVERFLOW), 0);
        }
        isActive = true;
        feed.polledNanos = clock.nanoTime();
        List<String> lines = take(feed, ConnectionQuery.PAGE_CHARACTERS);
        return new ConnectionQuery.Page(
                lines, feed.lines.isEmpty() ? 0 : (query.cursor() + 1) % MAX_PAGES);
    }

    private List<String> take(Feed feed, long maxBytes) {
        List<String> lines = new ArrayList<>();
        long bytes = 0;
        while (bytes < maxBytes && !feed.lines.isEmpty()) {
            lines.add(feed.lines.remove());
            bytes += LINE_BYTES + lines.getLast().length();
        }
        pool.release(bytes);
        return lines;
    }

    private void remove(long monitor) {
        take(Objects.requireNonNull(feeds.remove(monitor)), Long.MAX_VALUE);
        isActive = !feeds.isEmpty();
    }

    /// Removes the feeds of nodes that have stopped polling.
    synchronized void expire() {
        Map.copyOf(feeds)
                .forEach(
                        (monitor, feed) -> {
                            if (clock.nanoTime() - feed.polledNanos > IDLE_NANOS) {
                                remove(monitor);
                            }
                        });
    }
}
