package io.mainstay.keyspace.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.rules.script.ScriptCommands;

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

    private record Failures(int count, long lastAtNanos) {}

    /// By namespace and script, since its last success.
    private final Map<String, Failures> failures = new ConcurrentHashMap<>();

    void onReply(Execute script, Reply reply, long nowNanos) {
        if (reply instanceof Reply.Failure(String message)) {
            if (message.contains("had no effect") && message.contains(" limit of ")) {
                onLimitExceeded(describe(script), nowNanos);
            }
        } else if (!failures.isEmpty()) {
            failures.remove(describe(script));
        }
    }

    private void onLimitExceeded(String script, long nowNanos) {
        if (failures.size() < MAX_SCRIPTS || failures.containsKey(script)) {
            failures.merge(
                    script,
                    new Failures(1, nowNanos),
                    (before, _) -> new Failures(before.count + 1, nowNanos));
        }
    }

    private static String describe(Execute script) {
        return HealthChecks.subject(
                script.namespace(),
                ScriptCommands.nameOf(script.invocations().getFirst().toArray()));
    }

    List<String> find(long nowNanos) {
        failures.values().removeIf(each -> nowNanos - each.lastAtNanos > RETENTION_NANOS);
        return failures.entrySet().stream()
                .filter(each -> each.getValue().count >= MIN_FAILURES)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
