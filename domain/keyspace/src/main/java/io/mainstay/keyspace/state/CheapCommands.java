package io.mainstay.keyspace.state;

import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.view.Keyspace;

import java.util.Set;

/// Recognizes the client commands whose cost does not depend on the stored data, and that cause no notification and evict no key.
final class CheapCommands {
    /// Far more than the commands of one cheap round can add.
    private static final long HEADROOM_BYTES = 1 << 20;

    private static final Set<String> NAMES =
            Set.of(
                    "set setex psetex setnx mset get incr incrby decr decrby expire pexpire del unlink hset hmset hsetnx hget hincrby hdel sadd srem lpush rpush zadd zincrby zrem"
                            .split(" "));

    private CheapCommands() {}

    static boolean isCheap(KeyspaceCommand command, Keyspace keyspace, long limitBytes) {
        if (command instanceof KeyspaceCommand.Routed routed) {
            return isCheap(routed.command(), keyspace, limitBytes);
        }
        if (command instanceof KeyspaceCommand.ExecuteWithin within) {
            return isCheap(within.execute(), keyspace, Math.min(limitBytes, within.limitBytes()));
        }
        return command instanceof KeyspaceCommand.Execute execute
                && !execute.isTransaction()
                && keyspace.namespace(execute.namespace()).notifyFlags() == 0
                && keyspace.usedBytes() + HEADROOM_BYTES < limitBytes
                && keyspace.namespace(execute.namespace()).usedBytes() + HEADROOM_BYTES
                        < execute.quotaBytes()
                && RedisCommands.find(execute.invocations().getFirst().toArray())
                        instanceof CommandSpec spec
                && NAMES.contains(spec.name());
    }
}
