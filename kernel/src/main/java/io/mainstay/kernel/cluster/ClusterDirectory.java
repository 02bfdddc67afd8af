package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.peer.PeerKeys;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;

/// What a data directory says of its cluster while no node runs on it.
public final class ClusterDirectory {

    /// A file of a directory that belongs to no cluster any more.
    public static final String REMOVED = "removed";

    /// A file of a directory whose node went on alone.
    private static final String RECOVERED = "recovered";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private ClusterDirectory() {}

    /// Where a node goes on alone that was in a cluster: nothing is left of what it knew of the others, but where it is reached.
    public static void detachFromCluster(Disk disk) throws IOException {
        new PeerAddressBook(PeerAddressBook.read(disk).own(), Map.of()).write(disk);
        PeerKeys.delete(disk);
        CaFile.delete(disk);
        // The line with which it once joined stays a plain start.
        disk.open(RECOVERED, true).close();
        disk.syncDirectory("");
    }

    /// Where the other nodes were, as the data directory knows it: `host:port` by node id.
    public static Map<Integer, String> peerAddresses(Disk disk) throws IOException {
        return PeerAddressBook.read(disk).others();
    }

    /// The names of all nodes by id, as far as the directory knows them.
    public static Map<Integer, String> names(Disk disk) throws IOException {
        return PeerAddressBook.read(disk).names();
    }

    /// Whether somebody listens at `host:port`.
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

    /// Whether the data directory founded a cluster that another one cannot take it out of by `--join`.
    public static boolean hasOwnCluster(Platform platform) throws IOException {
        return Boolean.TRUE.equals(RaftGroups.hasBootstrapped(platform))
                && !platform.disk().exists(RECOVERED);
    }

    /// Whether the data directory is that of a node which was taken out of its cluster: no node starts on it.
    public static boolean wasRemoved(Disk disk) throws IOException {
        return disk.exists(REMOVED);
    }

    /// From here on no node starts on the directory.
    public static void markRemoved(Disk disk) throws IOException {
        try (Disk.File file = disk.open(REMOVED, true)) {
            file.sync();
        }
        disk.syncDirectory("");
    }

    /// The reverse of [#markRemoved].
    public static void clearRemoved(Disk disk) throws IOException {
        disk.delete(REMOVED);
        disk.syncDirectory("");
    }
}
