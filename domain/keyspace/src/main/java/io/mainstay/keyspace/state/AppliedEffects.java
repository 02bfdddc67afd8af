package io.mainstay.keyspace.state;

import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.ScriptCall;
import io.mainstay.keyspace.command.KeyspaceCommand.Checkpoint;
import io.mainstay.keyspace.command.KeyspaceCommand.Verification;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.rules.ReplySize;
import io.mainstay.keyspace.rules.ScriptCallLog;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.PopTicket;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The effects on one node of the commands between two published views. Confined to the apply thread.
///
/// Short commands can produce large replies and messages. These are bounded here, since a log entry
/// that exhausts the heap would do so on every replica and at every restart.
public final class AppliedEffects {
    /// The most heap that a step allocates.
    static final int BYTES_PER_STEP = 4;

    private static final int ITEM_BYTES = 64;
    private static final int SMALL_REPLY_BYTES = 1024;
    private static final Reply DROPPED =
            new Reply.Failure(
                    "UNKNOWN the command was applied, but its reply was dropped: the replies of concurrent writes fill their share of the heap");

    /// @param digest the running digest at the command
    /// @param state the state at the command, only for a full checkpoint
    public record VerificationStep(
            long offset,
            long timeMs,
            Verification command,
            long sequence,
            long digest,
            @Nullable KeyspaceState state) {}

    /// The keys that one request has changed.
    ///
    /// @param keys empty if it has flushed or swapped a database
    /// @param version see [Execution#changedVersion]
    public record KeyChanges(String namespace, List<byte[]> keys, long version) {}

    /// A stream as one request has left it.
    public record StreamState(DatabaseId database, KeyEntry entry) {}

    private final List<StreamState> streams = new ArrayList<>();
    private final List<KeyChanges> changes = new ArrayList<>();
    private final List<PopTicket.Id> wokenTickets = new ArrayList<>();
    private final Map<DatabaseId, Long> evictedKeys = new TreeMap<>();
    private final List<KeyspaceEvent> events = new ArrayList<>();
    private final Set<String> overflowedNamespaces = new TreeSet<>();
    private final List<VerificationStep> verifications = new ArrayList<>();
    private final List<RuntimeException> internalErrors = new ArrayList<>();
    private final List<String> fencedNamespaces = new ArrayList<>();
    private final long maxBytes;
    private long eventBytes;
    private long replyBytes;
    private long scriptCallBytes;
    long expiredKeys;
    private long changeBytes;
    private boolean hasUnknownChanges;
    private long totalSteps;
    boolean hasSkippedEntries;

    /// The steps of all commands whose replies are pending.
    long replySteps;

    AppliedEffects(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Returns empty effects that still count these replies, which are sent only after the batch.
    AppliedEffects successorInBatch() {
        AppliedEffects next = new AppliedEffects(maxBytes);
        next.replyBytes = replyBytes;
        next.scriptCallBytes = scriptCallBytes;
        next.replySteps = replySteps;
        return next;
    }

    void add(Execution execution) {
        for (KeyspaceEvent event : execution.events()) {
            if (eventBytes > maxBytes) {
                overflowedNamespaces.add(event.namespace());
            } else {
                events.add(event);
                eventBytes += ITEM_BYTES + sizeOf(event);
            }
        }
        if (execution.changedVersion() != 0) {
            addChanges(execution);
        }
        expiredKeys += execution.expiredKeys();
        RuntimeException error = execution.internalError();
        if (error != null && internalErrors.isEmpty()) {
            internalErrors.add(error);
        }
    }

    private void addChanges(Execution execution) {
        List<byte[]> keys = execution.changedKeys();
        if (keys == null || changeBytes > maxBytes) {
            hasUnknownChanges = true;
        } else if (execution.events().stream()
                .anyMatch(KeyspaceEvent.DatabaseReplaced.class::isInstance)) {
            changes.add(new KeyChanges(execution.namespace(), List.of(), 0));
        } else if (!keys.isEmpty()) {
            changes.add(new KeyChanges(execution.namespace(), keys, execution.changedVersion()));
            keys.forEach(key -> changeBytes += ITEM_BYTES + key.length);
        }
    }

    public List<StreamState> streams() {
        return streams;
    }

    public List<KeyChanges> changes() {
        return changes;
    }

    /// Whether keys have changed that [#changes] lacks.
    public boolean hasUnknownChanges() {
        return hasUnknownChanges || hasSkippedEntries;
    }

    /// Returns the tickets that have stopped waiting without a command of their node.
    public List<PopTicket.Id> wokenTickets() {
        return wokenTickets;
    }

    /// Keeps one state at most: a replica that catches up meets many checkpoints in one commit, and
    /// their states may share nothing. It skips the earlier full checkpoints.
    void add(long offset, long timeMs, Verification command, KeyspaceState state) {
        boolean isFull = command instanceof Checkpoint checkpoint && checkpoint.isFull();
        if (isFull) {
            verifications.removeIf(step -> step.state != null && step.sequence != state.sequence());
        }
        verifications.add(
                new VerificationStep(
                        offset,
                        timeMs,
                        command,
                        state.sequence(),
                        state.keyspace().digest(),
                        isFull ? state : null));
    }

    private static long sizeOf(KeyspaceEvent event) {
        return switch (event) {
            case KeyspaceEvent.Message message ->
                    (long) message.channel().array().length + message.payload().array().length;
            case KeyspaceEvent.KeyReady ready -> ready.key().array().length;
            case KeyspaceEvent.DatabaseReplaced _ -> 0;
        };
    }

    /// Returns the outcome, or an error in place of a reply for which there is no room.
    ///
    /// A reply may share stored values. Those of the published view need no more heap. All others
    /// were allocated since, possibly by an earlier command, so the steps of all commands bound them.
    ///
    /// @param steps the command's cost
    CommandOutcome retain(CommandOutcome outcome, long steps) {
        totalSteps += steps;
        replySteps += steps;
        long bytes = ReplySize.inHeap(outcome.reply());
        if (bytes > SMALL_REPLY_BYTES
                && Math.min(replyBytes, BYTES_PER_STEP * replySteps) > maxBytes) {
            return new CommandOutcome(DROPPED, outcome.database(), null);
        }
        replyBytes += bytes;
        for (ScriptCall call : outcome.scriptCalls()) {
            scriptCallBytes += ScriptCallLog.bytesOf(call.arguments());
        }
        return outcome;
    }

    /// Returns the heap that is left for the commands of monitored scripts.
    long freeScriptCallBytes() {
        return maxBytes / 4 - scriptCallBytes;
    }

    public List<KeyspaceEvent> events() {
        return events;
    }

    /// Returns the namespaces of which events were dropped.
    public Set<String> overflowedNamespaces() {
        return overflowedNamespaces;
    }

    /// Returns the namespaces whose epoch has changed.
    public List<String> fencedNamespaces() {
        return fencedNamespaces;
    }

    public List<VerificationStep> verifications() {
        return verifications;
    }

    /// Returns the first bug that a command has hit, if any. That command had no effect.
    public List<RuntimeException> internalErrors() {
        return internalErrors;
    }

    public long totalSteps() {
        return totalSteps;
    }

    public long expiredKeys() {
        return expiredKeys;
    }

    public Map<DatabaseId, Long> evictedKeys() {
        return evictedKeys;
    }

    /// Whether a snapshot has replaced entries, whose events are then unknown.
    public boolean hasSkippedEntries() {
        return hasSkippedEntries;
    }
}
