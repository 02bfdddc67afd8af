package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.command.KeyspaceCommand.WatchedKey;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The watches and the queued commands of a session's next `EXEC`. Confined to its event loop.
final class PendingTransaction {
    final List<WatchedKey> watched = new ArrayList<>();
    final List<Invocation> invocations = new ArrayList<>();
    final List<CommandSpec> specs = new ArrayList<>();

    /// See [io.mainstay.common.memory.HeapSize#paddingOf]. It counts for the pool, not for the size limit.
    long paddingBytes;

    /// The head's own commands, by their position among the replies.
    private final SortedMap<Integer, Supplier<Reply>> localCommands = new TreeMap<>();

    /// Whether `MULTI` was called.
    boolean isOpen;

    /// Whether a command was rejected while it was queued.
    boolean hasFailed;

    /// The `WATCH` commands that have not succeeded. A pipelined `EXEC` must not run without them.
    int missingWatches;

    long bytes;

    void add(CommandSpec spec, byte[][] arguments) {
        specs.add(spec);
        invocations.add(Invocation.of(arguments));
    }

    /// Takes the reply to a [ShardRequest.Watch], and returns that to `WATCH`.
    Reply onWatched(List<byte[]> keys, Reply reply) {
        if (!(reply instanceof Reply.Array(List<Reply> items))) {
            return reply;
        }
        long[] numbers = items.stream().mapToLong(item -> ((Reply.Int) item).value()).toArray();
        for (int i = 0; i < keys.size(); i++) {
            watched.add(new WatchedKey((int) numbers[0], keys.get(i), numbers[i + 1]));
        }
        missingWatches--;
        return Reply.OK;
    }

    void addLocal(Supplier<Reply> command) {
        localCommands.put(invocations.size() + localCommands.size(), command);
    }

    /// Runs the head's commands if the transaction was applied, and returns the reply to `EXEC`.
    Reply complete(Reply applied) {
        if (missingWatches > 0) {
            return Reply.NULL_ARRAY;
        }
        if (!(applied instanceof Reply.Array(List<Reply> items))) {
            return applied;
        }
        List<Reply> replies = new ArrayList<>();
        Iterator<Reply> replicated = items.iterator();
        while (replies.size() < items.size() + localCommands.size()) {
            Supplier<Reply> local = localCommands.get(replies.size());
            replies.add(local == null ? replicated.next() : local.get());
        }
        return new Reply.Array(replies);
    }
}
