package io.mainstay.keyspace.service;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Appends to lists in many hash slots and reads their lengths, in pipelines. Each list's history must be
/// linearizable and follow the order of its pipelines. A queue must lose tasks only with pops that fail.
/// Thread-safe.
public final class CheckedSlots {
    public static final List<String> KEYS =
            IntStream.range(0, 24).mapToObj(i -> "list" + i).toList();

    private final Consumer<String> onViolation;
    private final Map<String, Long> lengths = new HashMap<>();
    private final Map<String, Map<Long, String>> acknowledged = new HashMap<>();
    private final Set<String> rejected = new HashSet<>();
    private final Set<Object> pushed = new HashSet<>();
    private final Set<Object> popped = new HashSet<>();
    private int failedPops;
    private long lastId;

    public CheckedSlots(Consumer<String> onViolation) {
        this.onViolation = onViolation;
        KEYS.forEach(key -> acknowledged.put(key, new HashMap<>()));
    }

    public synchronized int appends() {
        return acknowledged.values().stream().mapToInt(Map::size).sum();
    }

    public synchronized void step(CheckedClients.Connection connection, RandomGenerator random) {
        switch (random.nextInt(6)) {
            case 0 -> {
                String task = "task" + ++lastId;
                connection.send("RPUSH tasks " + task, reply -> onPushed(task, reply));
            }
            case 1, 2 -> connection.send("BLPOP tasks 0.3", this::onPopped);
            default -> appendAndRead(connection, random);
        }
    }

    private synchronized void onPushed(String task, Object reply) {
        if (reply instanceof Long) {
            pushed.add(task);
        }
    }

    private synchronized void onPopped(Object reply) {
        if (reply instanceof List<?> task) {
            check(popped.add(task.getLast()), "popped twice: " + task);
        } else if (reply != null) {
            failedPops++;
        }
    }

    private void appendAndRead(CheckedClients.Connection connection, RandomGenerator random) {
        int first = random.nextInt(KEYS.size() - 2);
        List<List<String>> commands =
                Stream.generate(() -> KEYS.get(first + random.nextInt(3)))
                        .limit(6)
                        .map(
                                key ->
                                        random.nextBoolean()
                                                ? List.of("LLEN", key)
                                                : List.of("RPUSH", key, "id" + ++lastId))
                        .toList();
        Map<String, Long> floors = new HashMap<>(lengths);
        connection.send(
                commands,
                replies -> {
                    for (int i = 0; i < commands.size(); i++) {
                        onReply(commands.get(i), replies.get(i), floors);
                    }
                });
    }

    private synchronized void onReply(
            List<String> command, Object reply, Map<String, Long> floors) {
        String key = command.get(1);
        boolean isAppend = command.size() == 3;
        if (reply instanceof Long length) {
            check(
                    length >= floors.getOrDefault(key, 0L) + (isAppend ? 1 : 0),
                    "stale result of " + command);
            check(
                    !isAppend || acknowledged.get(key).put(length, command.getLast()) == null,
                    "lost append before " + command);
            floors.put(key, length);
            lengths.merge(key, length, Math::max);
        } else if (reply.toString().startsWith("-TRYAGAIN")) {
            rejected.add(command.getLast());
        } else {
            check(reply.toString().startsWith("-UNKNOWN"), "unexpected reply: " + reply);
        }
    }

    /// Returns the commands whose replies [#verify] takes.
    public static List<List<String>> finalReads() {
        return Stream.concat(KEYS.stream(), Stream.of("tasks"))
                .map(key -> List.of("LRANGE", key, "0", "-1"))
                .toList();
    }

    /// Call when no operation is pending.
    public synchronized void verify(List<Object> lists) {
        for (int i = 0; i < KEYS.size(); i++) {
            List<?> list = (List<?>) lists.get(i);
            acknowledged
                    .get(KEYS.get(i))
                    .forEach(
                            (position, id) ->
                                    check(list.indexOf(id) + 1 == position, "lost append " + id));
            check(Set.copyOf(list).size() == list.size(), "applied twice: an append");
            check(Collections.disjoint(rejected, list), "a rejected append was applied");
        }
        List<?> queued = (List<?>) lists.getLast();
        check(Collections.disjoint(popped, queued), "a popped task has returned");
        check(
                pushed.stream()
                                .filter(task -> !popped.contains(task) && !queued.contains(task))
                                .count()
                        <= failedPops,
                "lost tasks");
    }

    private void check(boolean holds, String violation) {
        if (!holds) {
            onViolation.accept(violation);
        }
    }
}
