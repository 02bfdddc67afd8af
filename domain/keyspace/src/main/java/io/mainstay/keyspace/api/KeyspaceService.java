package io.mainstay.keyspace.api;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// The replicated keyspace, as one node serves it. Thread-safe and non-blocking.
///
/// A failure of the cluster is an error reply: `TRYAGAIN` if the command had no effect, and
/// `UNKNOWN` if it may have been applied. A full disk gives `MISCONF`.
/// Callers check permissions and that the namespace exists.
public interface KeyspaceService {

    /// Opens a session on database 0, which is confined to the thread of `loop`.
    KeyspaceSession openSession(String namespace, Executor loop, KeyspaceSession.Listener listener);

    /// Runs commands atomically, as `EXEC` does; none of them blocks. In a split namespace, only
    /// consecutive commands on one hash slot are atomic.
    ///
    /// @param executor runs the commands if all of them are reads
    /// @return an array with the reply of each command, or one error
    CompletableFuture<Reply> execute(
            String namespace, int database, List<byte[][]> commands, Executor executor);

    /// Returns this node's memory and the databases of all nodes, which may lag.
    KeyspaceStats localStats();

    /// Returns only the used bytes of [#localStats].
    default long localUsedBytes() {
        return localStats().usedBytes();
    }

    /// Returns stats that include every acknowledged write, or fails with an `IOException`. The
    /// memory is that of the fullest node.
    CompletableFuture<KeyspaceStats> stats();

    /// Sets the memory limit of all namespaces together. The reply is `OK` or an error.
    ///
    /// @param bytes 0 for the memory that the other stores leave
    CompletableFuture<Reply> setMemoryLimit(long bytes);

    CompletableFuture<Reply> setEvictionPolicy(
            String namespace, int database, EvictionPolicy policy);

    /// Removes the scripts and settings of a namespace. The reply is an error if it has keys.
    CompletableFuture<Reply> removeNamespace(String namespace);

    /// Describes a namespace from this node's replicas, which may lag or not hold it.
    NamespaceDescription localDescription(String namespace);

    /// Starts to spread a namespace's hash slots over this many raft groups. The reply is `OK` or an error.
    CompletableFuture<Reply> setShards(String namespace, int count);

    NamespaceLayout layout(String namespace);

    /// Returns the namespaces that have moved to any of these raft groups.
    List<String> namespacesIn(Collection<Integer> groups);

    /// Returns the raft id of the node that leads the keyspace, or -1 if this node reaches none.
    int leader();

    /// Returns the node to present to clients as the master, or -1 if this node does not know it. It
    /// changes only when that node fails, whichever node leads.
    int master();

    /// Returns the max size of a request, which follows the smallest heap.
    int maxRequestBytes();

    /// Returns the number of a database's keys that were evicted since its nodes started.
    CompletableFuture<Long> evictedKeys(String namespace, int database);

    /// Runs the query on every node that is up. Fails if a node does not respond.
    CompletableFuture<List<String>> queryConnections(ConnectionQuery query);

    /// Sets this node's handler for [#queryConnections].
    void serveConnections(
            Function<ConnectionQuery, CompletableFuture<ConnectionQuery.Page>> handler);

    /// Enables [KeyspaceSession.Listener#onScriptCalls] while the condition holds, which any thread tests.
    void reportScriptCallsWhile(BooleanSupplier condition);

    /// Returns how many replicas besides the leader have each acknowledged write.
    int syncedReplicas(String namespace);
}
