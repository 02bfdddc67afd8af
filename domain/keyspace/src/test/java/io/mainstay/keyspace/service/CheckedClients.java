package io.mainstay.keyspace.service;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Random operations of Redis clients, with the checks of their history. The simulation and the tests
/// with real nodes share it. Thread-safe.
///
/// Each append adds its id to two lists in one transaction or script, and so learns its position in
/// the serial order. The history is strictly serializable if these positions are unique, every read
/// agrees with them in both lists, and no operation is placed before one that had completed when it began.
public final class CheckedClients {
    private static final String APPEND =
            "redis.call('RPUSH', 'a', ARGV[1]) redis.call('PUBLISH', 'appends', ARGV[1]) return redis.call('RPUSH', 'b', ARGV[1])";
    private static final String BUY =
            "if tonumber(redis.call('GET', 'stock') or 0) > 0 then return redis.call('DECR', 'stock') end";
    private static final String UNLOCK =
            "if redis.call('GET', 'lock') == ARGV[1] then return redis.call('DEL', 'lock') end";

    public interface Connection {
        /// Pipelines the commands. Replies are [plain values][PlainCommands#valueOf], and start with
        /// `-UNKNOWN` if the connection has failed. `done` runs under the lock of the clients.
        void send(List<List<String>> commands, Consumer<List<Object>> done);

        default void send(String command, Consumer<Object> done) {
            send(List.of(words(command)), replies -> done.accept(replies.getFirst()));
        }
    }

    private final Consumer<String> onViolation;
    private final Map<Long, String> idByPosition = new TreeMap<>();
    private final Set<String> rejected = new HashSet<>();
    private final List<List<String>> subscriptions = new ArrayList<>();
    private final Set<String> acquiring = new HashSet<>();
    private final Set<Object> poppedJobs = new HashSet<>();
    private final Set<String> expired = new HashSet<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private String expiring = "none";
    private String holder;
    private long highestPosition;
    private long lastId;

    public CheckedClients(Consumer<String> onViolation) {
        this.onViolation = onViolation;
    }

    /// Returns the number of successful operations by kind.
    public synchronized Map<String, Integer> counts() {
        return new TreeMap<>(counts);
    }

    /// Returns the receiver for one subscription to the channel `appends`.
    public synchronized Consumer<String> newSubscription() {
        List<String> received = Collections.synchronizedList(new ArrayList<>());
        subscriptions.add(received);
        return received::add;
    }

    /// Starts one operation. It has ended when the connection has no pending command.
    public synchronized void step(Connection connection, RandomGenerator random) {
        switch (random.nextInt(11)) {
            case 0 -> appendInTransaction(connection);
            case 1 -> appendInPipeline(connection);
            case 2, 3 -> read(connection);
            case 4 ->
                    connection.send(
                            List.of(List.of("EVAL", BUY, "0")),
                            replies -> onSold(replies.getFirst()));
            case 5, 6 -> buyWithWatch(connection);
            case 7 -> lock(connection);
            case 8 ->
                    connection.send(
                            List.of(words("INCR stock"), words("RPUSH jobs " + newId())), _ -> {});
            case 9 -> popJob(connection);
            default -> readExpiringKey(connection);
        }
    }

    private void appendInTransaction(Connection connection) {
        String id = newId();
        long before = highestPosition;
        connection.send(
                transaction("RPUSH a " + id, "PUBLISH appends " + id, "RPUSH b " + id),
                replies ->
                        onAppended(
                                id,
                                before,
                                replies.getLast() instanceof List<?> all
                                        ? all.getLast()
                                        : replies.getLast()));
    }

    private void appendInPipeline(Connection connection) {
        String first = newId();
        String second = newId();
        long before = highestPosition;
        connection.send(
                List.of(
                        List.of("EVAL", APPEND, "0", first),
                        words("LLEN a"),
                        List.of("EVAL", APPEND, "0", second)),
                replies -> {
                    long position = onAppended(first, before, replies.get(0));
                    if (replies.get(1) instanceof Long length) {
                        check(length >= position, "stale read: " + replies);
                        position = length;
                    }
                    onAppended(second, position, replies.get(2));
                });
    }

    private long onAppended(String id, long before, Object reply) {
        if (reply instanceof Long position) {
            check(position > before, "append out of order: " + position + " after " + before);
            observe(position, id);
            count("appends");
            return position;
        }
        if (reply.toString().startsWith("-TRYAGAIN") || reply.toString().contains("OOM command")) {
            rejected.add(id);
        } else {
            check(reply.toString().startsWith("-UNKNOWN"), "unexpected reply: " + reply);
        }
        return before;
    }

    private void observe(long position, String id) {
        String earlier = idByPosition.putIfAbsent(position, id);
        check(earlier == null || earlier.equals(id), "lost append at position " + position);
        highestPosition = Math.max(highestPosition, position);
    }

    private void read(Connection connection) {
        long before = highestPosition;
        connection.send(
                transaction("LLEN a", "LINDEX a -1", "LLEN b", "LINDEX b -1"),
                replies -> {
                    if (replies.getLast() instanceof List<?> all
                            && all.getFirst() instanceof Long length) {
                        check(
                                all.subList(0, 2).equals(all.subList(2, 4)),
                                "partial transaction: " + all);
                        check(length >= before, "stale read: " + length + " after " + before);
                        if (length > 0) {
                            observe(length, (String) all.get(1));
                        }
                        count("reads");
                    }
                });
    }

    private void buyWithWatch(Connection connection) {
        connection.send(
                List.of(words("WATCH stock"), words("GET stock")),
                seen -> {
                    if (seen.getLast() instanceof String stock && stock.matches("[1-9]\\d*")) {
                        connection.send(
                                transaction("DECR stock"),
                                replies ->
                                        onSold(
                                                replies.getLast() instanceof List<?> all
                                                        ? all.getFirst()
                                                        : null));
                    } else {
                        connection.send("UNWATCH", _ -> {});
                    }
                });
    }

    private void onSold(Object reply) {
        if (reply instanceof Long left) {
            check(left >= 0, "negative stock: " + left);
            count("sales");
        }
    }

    /// The lock has no TTL, so any second holder is a bug. Others release an abandoned lock.
    private void lock(Connection connection) {
        String id = newId();
        acquiring.add(id);
        connection.send(
                "SET lock " + id + " NX GET",
                owner -> {
                    acquiring.remove(id);
                    if (owner == null) {
                        check(holder == null, "two lock holders: " + holder + " and " + id);
                        holder = id;
                        count("locks");
                        connection.send(
                                "BLPOP nothing 0.05",
                                _ -> {
                                    holder = null;
                                    unlock(connection, id);
                                });
                    } else if (!owner.equals(holder) && !acquiring.contains(owner.toString())) {
                        unlock(connection, owner.toString());
                    }
                });
    }

    private static void unlock(Connection connection, String id) {
        connection.send(List.of(List.of("EVAL", UNLOCK, "0", id)), _ -> {});
    }

    private void popJob(Connection connection) {
        connection.send(
                "BLPOP jobs 0.2",
                reply -> {
                    if (reply instanceof List<?> job) {
                        check(poppedJobs.add(job.getLast()), "applied twice: job " + job);
                        count("jobs");
                    }
                });
    }

    private void readExpiringKey(Connection connection) {
        String key = expiring;
        boolean wasExpired = expired.contains(key);
        connection.send(
                "GET " + key,
                value -> {
                    check(
                            !(wasExpired && "alive".equals(value)),
                            "expired key has returned: " + key);
                    if (value == null && !expired.add(key)) {
                        String next = newId();
                        connection.send(
                                "SET " + next + " alive PX 80",
                                reply -> expiring = "OK".equals(reply) ? next : expiring);
                    }
                });
    }

    /// Compares the history with the final content of a list. Call when no operation is pending.
    public synchronized void verify(List<?> appended) {
        check(appended.size() >= highestPosition, "lost append at position " + highestPosition);
        for (int i = 0; i < appended.size(); i++) {
            observe(i + 1, (String) appended.get(i));
        }
        check(Set.copyOf(appended).size() == appended.size(), "applied twice: an append");
        check(Collections.disjoint(rejected, appended), "a rejected append was applied");
        for (List<String> received : subscriptions) {
            check(
                    Collections.indexOfSubList(appended, received) >= 0,
                    "a subscriber has a gap or a duplicate: " + received);
        }
    }

    private String newId() {
        return "id" + ++lastId;
    }

    private void count(String kind) {
        counts.merge(kind, 1, Integer::sum);
    }

    private void check(boolean holds, String violation) {
        if (!holds) {
            onViolation.accept(violation);
        }
    }

    private static List<String> words(String command) {
        return List.of(command.split(" "));
    }

    private static List<List<String>> transaction(String... commands) {
        List<List<String>> all = new ArrayList<>(List.of(words("MULTI")));
        Stream.of(commands).forEach(command -> all.add(words(command)));
        all.add(words("EXEC"));
        return all;
    }
}
