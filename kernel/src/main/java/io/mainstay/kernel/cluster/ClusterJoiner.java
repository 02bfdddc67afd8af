package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.JoinClient;
import io.mainstay.kernel.peer.PeerCallException;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Joins a node with an empty data directory to a cluster, with one request to any member.
/// Repeating the command line starts a node that has joined, and resumes an unfinished join.
final class ClusterJoiner {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int ATTEMPTS = 5;
    private static final long RETRY_BACKOFF_MS = 2_000;

    /// Ends the message of a temporary rejection. The response has no other field to tell it from a
    /// final one.
    static final String RETRY_HINT = "try again.";

    private static final String ID_FILE = "joining";
    private static final int ID_BYTES = 22;

    private ClusterJoiner() {}

    /// Sends the join request, and stores the keys and addresses from the response.
    ///
    /// @param own the address at which other nodes reach this one
    /// @param base the node's configuration
    /// @param replicas whether the node wants to host replicas of data groups
    /// @param part the part of a restore that the directory holds; null if it is empty
    /// @return the configuration with which to open the raft groups
    /// @throws IOException with a user-facing message
    static RaftGroupsConfig join(
            Platform platform,
            JoinTarget to,
            String name,
            String own,
            String release,
            long heapBytes,
            RaftGroupsConfig base,
            boolean replicas,
            @Nullable RestorePart part)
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
        ByteBuffer request =
                part == null
                        ? JoinRequest.CODEC.encode(
                                new JoinRequest(token.secret(), member, heapBytes))
                        : new PartJoinRequest(token.secret(), member, heapBytes, part)
                                .encodeWithType();
        try {
            JoinResponse response =
                    JoinResponse.decode(
                            sendWithRetries(to.address(), token.fingerprint(), request));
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

    /// Retries if the connection closes before the response arrives, or the rejection is
    /// temporary. The member may be busy or starting, or the cluster may be electing a leader.
    private static ByteBuffer sendWithRetries(
            String address, byte[] fingerprint, ByteBuffer request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return JoinClient.call(
                        PeerAddressBook.parseAddress(address),
                        fingerprint,
                        request.duplicate(),
                        TIMEOUT);
            } catch (PeerCallException rejected) {
                if (attempt == ATTEMPTS
                        || !String.valueOf(rejected.getMessage()).endsWith(RETRY_HINT)) {
                    throw rejected;
                }
                backOff(attempt);
            } catch (ConnectException | UnknownHostException notRetriable) {
                throw notRetriable;
            } catch (IOException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static void backOff(int attempt) throws InterruptedIOException {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_BACKOFF_MS << (attempt - 1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while joining the cluster");
        }
    }

    /// Whether a join was started on this data directory.
    static boolean isPending(Platform platform) throws IOException {
        return platform.disk().exists(ID_FILE);
    }

    /// Returns the directory id. It is stored, so that a retry after a lost response can use the
    /// same single-use token.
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
