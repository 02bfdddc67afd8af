package io.mainstay.keyspace.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.rules.script.ScriptCommands;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Finds the scripts that exceed a limit again and again. Such a script has no effect, so the work that
/// made it too large stays, and its queue stops. Thread-safe.
final class FailingScripts {

    private static final int MIN_FAILURES = 3;
    private static final long RETENTION_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_SCRIPTS = 100;

    /// A command has the script, the number of keys, and then the keys.
    private static final int FIRST_KEY = 3;

    private static final byte[] NO_KEYS = {'0'};

    private record Failures(int count, long lastAtNanos) {}

    /// One script may serve several queues, as Laravel's does, and fail for only one of them.
    private record Call(String script, int firstKeyHash) {}

    /// Since the call's last success.
    private final Map<Call, Failures> failures = new ConcurrentHashMap<>();

    void onReply(Execute script, Reply reply, long nowNanos) {
        if (reply instanceof Reply.Failure(String message)) {
            if (message.contains("had no effect") && message.contains(" limit of ")) {
                onLimitExceeded(describe(script), nowNanos);
            }
        } else if (!failures.isEmpty()) {
            failures.remove(describe(script));
        }
    }

    private void onLimitExceeded(Call script, long nowNanos) {
        if (failures.size() < MAX_SCRIPTS || failures.containsKey(script)) {
            failures.merge(
                    script,
                    new Failures(1, nowNanos),
                    (before, _) -> new Failures(before.count + 1, nowNanos));
        }
    }

    private static Call describe(Execute script) {
        byte[][] command = script.invocations().getFirst().toArray();
        boolean hasKey =
                command.length > FIRST_KEY && !Arrays.equals(command[FIRST_KEY - 1], NO_KEYS);
        return new Call(
                HealthChecks.subject(script.namespace(), ScriptCommands.nameOf(command)),
                hasKey ? Arrays.hashCode(command[FIRST_KEY]) : 0);
    }

    List<String> find(long nowNanos) {
        failures.values().removeIf(each -> nowNanos - each.lastAtNanos > RETENTION_NANOS);
        return failures.entrySet().stream()
                .filter(each -> each.getValue().count >= MIN_FAILURES)
                .map(each -> each.getKey().script())
                .distinct()
                .sorted()
                .toList();
    }
}
