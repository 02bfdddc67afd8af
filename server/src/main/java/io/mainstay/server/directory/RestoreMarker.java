package io.mainstay.server.directory;

import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.platform.Disk;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The files that mark a data directory as having lost its latest changes, by `restore` or `cluster
/// recover`.
///
/// ```
/// restored-groups   until each raft group has applied Domain.addRestoreCommands
/// restored          until each domain has run Domain.afterRestore; not in the parts after the first
/// ```
/// They are durable before the directory can be started. So no client is served before both steps,
/// even after a crash.
public final class RestoreMarker {

    private static final Logger LOG = LoggerFactory.getLogger(RestoreMarker.class);
    private static final String FILE = "restored";
    private static final String GROUPS_FILE = "restored-groups";

    private RestoreMarker() {}

    /// Marks a directory that has `meta`. Durable on return.
    public static void write(Disk disk) throws IOException {
        disk.open(FILE, true).close();
        writeForPart(disk);
    }

    /// Marks a directory that has only placed groups. Durable on return.
    public static void writeForPart(Disk disk) throws IOException {
        disk.open(GROUPS_FILE, true).close();
        disk.syncDirectory("");
    }

    /// Whether the directory is the first node of a new cluster, and has not served yet.
    public static boolean exists(Disk disk) throws IOException {
        return disk.exists(FILE);
    }

    /// Has each restored raft group apply the commands of the domains, which have not started yet.
    public static void prepareGroups(Disk disk, List<RaftGroup> hosted, List<Domain> domains)
            throws IOException {
        if (!disk.exists(GROUPS_FILE)) {
            return;
        }
        boolean hasAllGroups = exists(disk);
        for (RaftGroup group : hosted) {
            if (hasAllGroups || group.info().isPlaced()) {
                prepare(group, domains);
            }
        }
        delete(disk, GROUPS_FILE);
    }

    private static void prepare(RaftGroup group, List<Domain> domains) throws IOException {
        if (group.status().role() == RaftGroup.Role.FENCED) {
            LOG.warn("Raft group {} has failed, and is not prepared for the restore", group.name());
            return;
        }
        CompletableFuture<ProposalOutcome> outcome = new CompletableFuture<>();
        Proposal entry = new Proposal(Durability.QUORUM_FSYNC, outcome::complete);
        domains.forEach(domain -> domain.addRestoreCommands(group.info(), entry));
        if (entry.count() == 0) {
            return;
        }
        group.submit(entry, true);
        if (!(outcome.join() instanceof ProposalOutcome.Applied)) {
            throw new IOException(
                    "Cannot complete the restore of raft group %s: %s. Start the node again"
                            .formatted(group.name(), outcome.join()));
        }
    }

    /// Notifies the started domains if the directory is marked, and removes the mark.
    public static void complete(Disk disk, List<Domain> domains)
            throws IOException, InterruptedException {
        if (!exists(disk)) {
            return;
        }
        for (Domain domain : domains) {
            domain.afterRestore();
        }
        delete(disk, FILE);
    }

    private static void delete(Disk disk, String file) throws IOException {
        disk.delete(file);
        disk.syncDirectory("");
    }
}
