package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.peer.JoinClient;
import io.mainstay.kernel.peer.PeerCallException;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.TreeMap;

/// How an empty data directory becomes a member of a cluster: one question to any node of it. The same command line again finds a directory that is one, or goes on
/// where it was.
final class ClusterJoiner {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int ATTEMPTS = 5;
    private static final String ID_FILE = "joining";
    private static final int ID_BYTES = 22;

    private ClusterJoiner() {}

    /// Asks to be let in and writes down what was answered.
    ///
    /// @param own where the others are to reach this node
    /// @param base what the node is configured with
    /// @param replicas whether it wants copies of what queues hold
    /// @return with what its groups are opened
    /// @throws IOException with a sentence for people
    static RaftGroupsConfig join(
            Platform platform,
            JoinTarget to,
            String name,
            String own,
            String release,
            RaftGroupsConfig base,
            boolean replicas)
            throws IOException {
        Disk disk = platform.disk();
        String directory = directoryId(platform);
        ClusterMember member =
                new ClusterMember(
                        0, name, directory, own, new TreeMap<>(), "", release, FormatLevel.NEWEST);
        JoinToken token;
        try {
            token = JoinToken.parse(to.token());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        ByteBuffer request = new JoinRequest(token.secret(), member).encode();
        try {
            JoinResponse response = JoinResponse.decode(sendWithRetries(to.address(), token.fingerprint(), request));
            response.keys().write(disk);
            new PeerAddressBook(own, response.others()).write(disk);
            return base.joining(
                    new RaftGroupsConfig.JoinInfo(
                            response.cluster(), directory, replicas ? response.queues() : 0),
                    response.node(),
                    response.services());
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    "This node could not join the cluster at %s: %s"
                            .formatted(to.address(), e.getMessage()),
                    e);
        }
    }

    /// Asks again if the connection ended before the answer: a cluster that is busy, or elects a leader, takes its time.
    private static ByteBuffer sendWithRetries(String address, byte[] fingerprint, ByteBuffer request)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return JoinClient.call(
                        PeerAddressBook.parseAddress(address), fingerprint, request.duplicate(), TIMEOUT);
            } catch (PeerCallException | ConnectException | UnknownHostException notRetriable) {
                throw notRetriable;
            } catch (IOException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /// Whether the directory began to join.
    static boolean isPending(Platform platform) throws IOException {
        return platform.disk().exists(ID_FILE);
    }

    /// Stays the same when the answer is lost, so that an invitation is used once.
    private static String directoryId(Platform platform) throws IOException {
        Disk disk = platform.disk();
        if (disk.exists(ID_FILE)) {
            ByteBuffer bytes = ByteBuffer.allocate(ID_BYTES);
            try (Disk.File file = disk.open(ID_FILE, false)) {
                file.read(bytes, 0);
            }
            String storedId = StandardCharsets.US_ASCII.decode(bytes.flip()).toString();
            if (storedId.length() == ID_BYTES) {
                return storedId;
            }
        }
        String newId = RaftGroups.newDirectoryId(platform);
        try (Disk.File file = disk.open(ID_FILE, true)) {
            file.truncate(0);
            file.write(StandardCharsets.US_ASCII.encode(newId), 0);
            file.sync();
        }
        disk.syncDirectory("");
        return newId;
    }
}
