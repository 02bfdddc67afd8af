package io.mainstay.kernel.cluster;

import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.PeerKeys;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;

/// Reads and changes the cluster state in a data directory while no node runs on it.
public final class ClusterDirectory {

    /// The marker file of a data directory whose node was removed from its cluster.
    public static final String REMOVED = "removed";

    /// The marker file of a drill: a restored cluster that runs beside its source.
    public static final String DRILL = "drill";

    /// The marker file of a data directory that was recovered as a single-node cluster.
    private static final String RECOVERED = "recovered";

    /// The marker file of a data directory with part 1 of a restore.
    private static final String FIRST_PART = "first-part";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private ClusterDirectory() {}

    /// Prepares a former member to continue alone. Deletes its keys and all it stored about its
    /// peers, and keeps its own address.
    public static void detachFromCluster(Disk disk) throws IOException {
        new PeerAddressBook(PeerAddressBook.read(disk).own(), Map.of()).write(disk);
        PeerKeys.delete(disk);
        CaFile.delete(disk);
        // With this marker, the original `--join` command line still just starts the node.
        disk.open(RECOVERED, true).close();
        disk.syncDirectory("");
    }

    /// Returns the stored addresses of the other nodes: `host:port` by node id.
    public static Map<Integer, String> peerAddresses(Disk disk) throws IOException {
        return PeerAddressBook.read(disk).others();
    }

    /// Returns the stored names of all nodes, by id.
    public static Map<Integer, String> names(Disk disk) throws IOException {
        return PeerAddressBook.read(disk).names();
    }

    /// Whether a process accepts connections at `host:port`.
    public static boolean isListening(String address) {
        InetSocketAddress unresolved = PeerAddressBook.parseAddress(address);
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(unresolved.getHostString(), unresolved.getPort()),
                    (int) CONNECT_TIMEOUT.toMillis());
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }

    /// Whether the data directory bootstrapped its own cluster, and therefore cannot `--join`
    /// another one.
    public static boolean hasOwnCluster(Platform platform) throws IOException {
        return Boolean.TRUE.equals(RaftGroups.hasBootstrapped(platform))
                && !platform.disk().exists(RECOVERED);
    }

    /// Whether the data directory bootstrapped its own cluster, and has never offered other nodes to
    /// join it. That includes a restored backup, unless it was restored in parts.
    public static boolean hasAlwaysBeenAlone(Platform platform) throws IOException {
        return hasOwnCluster(platform)
                && !wasRemoved(platform.disk())
                && !platform.disk().exists(FIRST_PART)
                && PeerKeys.read(platform.disk()) == null;
    }

    /// Marks the directory as the one that the other parts of a restore join. Durable on return.
    public static void markFirstPart(Disk disk) throws IOException {
        disk.open(FIRST_PART, true).close();
        disk.syncDirectory("");
    }

    /// Whether the directory's node was removed from its cluster. No node starts on such a
    /// directory.
    public static boolean wasRemoved(Disk disk) throws IOException {
        return disk.exists(REMOVED);
    }

    public static boolean isDrill(Disk disk) throws IOException {
        return disk.exists(DRILL);
    }

    /// Marks the directory as removed, so that no node starts on it.
    public static void markRemoved(Disk disk) throws IOException {
        try (Disk.File file = disk.open(REMOVED, true)) {
            file.sync();
        }
        disk.syncDirectory("");
    }

    /// Undoes [#markRemoved].
    public static void clearRemoved(Disk disk) throws IOException {
        disk.delete(REMOVED);
        disk.syncDirectory("");
    }
}
