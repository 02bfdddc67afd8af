package io.mainstay.head.zookeeper;

import io.mainstay.common.NodeServices;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.head.base.AddressAnnouncer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;

/// Keeps an ephemeral znode for this node, so that clients can discover its address. Each [#tick]
/// compares the tree with that goal, so a failed write or an expired session needs no other
/// handling.
final class ZnodeAnnouncer implements AddressAnnouncer {

    private static final Logger LOG = LoggerFactory.getLogger(ZnodeAnnouncer.class);

    private static final int SESSION_TIMEOUT_MS = 15_000;
    private static final List<Acl> OPEN = List.of(new Acl(Acl.ALL, AclIdentity.ANYONE));

    private final Coordination coordination;
    private final List<String> parents = new ArrayList<>();
    private final String path;
    private volatile SessionOutcome.@Nullable Open session;
    private volatile boolean isPending;
    private volatile boolean hasCreated;
    private volatile boolean hasWarned;

    static void register(NodeServices services) {
        services.register(
                InZnodeTree.class,
                path -> new ZnodeAnnouncer(services.get(Coordination.class), path));
    }

    private ZnodeAnnouncer(Coordination coordination, String path) {
        this.coordination = coordination;
        this.path = path;
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            parents.add(path.substring(0, end));
        }
    }

    @Override
    public void tick() {
        SessionOutcome.Open open = session;
        boolean isAlive =
                open != null && coordination.isSessionValid(open.session(), open.password());
        if (open != null && isAlive) {
            coordination.touchSession(open.session());
            if (!isPending) {
                createZnode(open);
            }
        } else if (!isPending) {
            isPending = true;
            coordination.openSession(SESSION_TIMEOUT_MS, this::onSession);
        }
    }

    private void onSession(SessionOutcome outcome) {
        if (outcome instanceof SessionOutcome.Open open) {
            session = open;
            createZnode(open);
        } else {
            isPending = false;
        }
    }

    private void createZnode(SessionOutcome.Open open) {
        ZnodeTree tree = coordination.tree();
        Znode existing = tree.find(path);
        // Nodes behind one advertised address must not keep taking the znode from each other.
        if (existing != null && hasCreated) {
            isPending = false;
            return;
        }
        List<ZnodeChange> changes = new ArrayList<>();
        for (String parent : parents) {
            if (tree.find(parent) == null) {
                changes.add(
                        new ZnodeChange.Create(
                                parent, new byte[0], OPEN, CreateMode.PERSISTENT, 0));
            }
        }
        if (existing != null) {
            // The znode belongs to an earlier process of this node and would be deleted with that
            // session.
            changes.add(new ZnodeChange.Delete(path, -1));
        }
        changes.add(new ZnodeChange.Create(path, new byte[0], OPEN, CreateMode.EPHEMERAL, 0));
        isPending = true;
        coordination.write(
                open.session(),
                open.generation(),
                List.of(AclIdentity.SUPER),
                changes,
                this::onWrite);
    }

    private void onWrite(WriteOutcome outcome) {
        for (ZnodeChangeResult result : outcome.results()) {
            if (result instanceof ZnodeChangeResult.Created) {
                hasCreated = true;
            }
            if (result instanceof ZnodeChangeResult.Failed(var error)
                    && isPermanent(error)
                    && !hasWarned) {
                hasWarned = true;
                LOG.warn("Cannot create the znode {}: {}", path, error);
            }
        }
        isPending = false;
    }

    private static boolean isPermanent(CoordinationError error) {
        return switch (error) {
            case NO_AUTH,
                    NO_CHILDREN_FOR_EPHEMERALS,
                    NOT_EMPTY,
                    BAD_ARGUMENTS,
                    QUOTA_EXCEEDED,
                    NAMESPACE_QUOTA_EXCEEDED,
                    TREE_FULL ->
                    true;
            default -> false;
        };
    }

    @Override
    public void close() {
        SessionOutcome.Open open = session;
        if (open != null) {
            coordination.terminateSession(open.session(), _ -> {});
        }
    }
}
