package io.mainstay.coordination.state;

import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChange.CheckCreation;
import io.mainstay.coordination.api.ZnodeChange.CheckVersion;
import io.mainstay.coordination.api.ZnodeChange.Create;
import io.mainstay.coordination.api.ZnodeChange.Delete;
import io.mainstay.coordination.api.ZnodeChange.SetAcl;
import io.mainstay.coordination.api.ZnodeChange.SetData;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.api.ZnodeChangeResult.Failed;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.TreeEdit;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.coordination.tree.ZnodeAclResolver;
import io.mainstay.coordination.tree.ZnodePath;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;

/// Validates and applies the changes of one client. Checks run in ZooKeeper's order, so a request
/// with two faults gets the same error as there.
final class ZnodeWriteProcessor {

    private static final int ANY_VERSION = -1;
    private static final int SEQUENCE_DIGITS = 10;

    private final TreeEdit edit;
    private final long session;
    private final List<AclIdentity> identities;

    /// @param session 0 if the caller has no session
    ZnodeWriteProcessor(TreeEdit edit, long session, List<AclIdentity> identities) {
        this.edit = edit;
        this.session = session;
        this.identities = identities;
    }

    ZnodeChangeResult apply(ZnodeChange change) {
        return switch (change) {
            case Create create -> create(create);
            case Delete delete -> delete(delete);
            case SetData set -> setData(set);
            case SetAcl set -> setAcl(set);
            case CheckVersion check -> check(check);
            case CheckCreation check -> checkCreation(check);
        };
    }

    private ZnodeChangeResult create(Create create) {
        CreateMode mode = create.mode();
        boolean isTtlValid =
                mode.hasTtl()
                        ? create.ttlMs() > 0 && create.ttlMs() <= Znode.MAX_TTL_MS
                        : create.ttlMs() == 0;
        if (!isTtlValid
                || create.path().indexOf('/') < 0
                || create.path().indexOf('\0') >= 0
                || mode.isEphemeral() && session == 0) {
            return failed(CoordinationError.BAD_ARGUMENTS);
        }
        @Nullable ZnodeAcl acl = ZnodeAclResolver.resolve(create.acl(), identities);
        if (acl == null) {
            return failed(CoordinationError.INVALID_ACL);
        }
        @Nullable Znode parent = edit.find(ZnodePath.parent(create.path()));
        if (parent == null) {
            return failed(CoordinationError.NO_NODE);
        }
        if (!parent.acl().allows(Acl.CREATE, identities)) {
            return failed(CoordinationError.NO_AUTH);
        }
        String path =
                mode.isSequential()
                        ? create.path() + formatSequence(parent.createdChildren())
                        : create.path();
        if (!ZnodePath.isValid(path)) {
            return failed(CoordinationError.BAD_ARGUMENTS);
        }
        if (edit.find(path) != null) {
            return failed(CoordinationError.NODE_EXISTS);
        }
        if (parent.session() != 0) {
            return failed(CoordinationError.NO_CHILDREN_FOR_EPHEMERALS);
        }
        byte @Nullable [] data = create.data();
        long bytes = data == null ? 0 : data.length;
        @Nullable String quotaRoot = ZnodeQuotas.findQuotaRoot(edit, path);
        if (quotaRoot != null && ZnodeQuotas.exceedsHardLimit(edit, quotaRoot, 1, bytes)) {
            return failed(CoordinationError.QUOTA_EXCEEDED);
        }
        Znode node = edit.create(path, data, acl, owner(create));
        if (quotaRoot != null) {
            ZnodeQuotas.addUsage(edit, quotaRoot, 1, bytes);
        }
        ZnodeQuotas.initUsage(edit, path);
        return new ZnodeChangeResult.Created(path, node);
    }

    /// Pads the number to ten characters, including the minus sign after an overflow.
    private static String formatSequence(int number) {
        if (number < 0) {
            return String.format(Locale.ROOT, "%010d", number);
        }
        String digits = Integer.toString(number);
        return "0".repeat(SEQUENCE_DIGITS - digits.length()) + digits;
    }

    private long owner(Create create) {
        return switch (create.mode()) {
            case PERSISTENT, PERSISTENT_SEQUENTIAL -> 0;
            case EPHEMERAL, EPHEMERAL_SEQUENTIAL -> session;
            case CONTAINER -> Znode.CONTAINER;
            case TTL, TTL_SEQUENTIAL -> -create.ttlMs();
        };
    }

    private ZnodeChangeResult delete(Delete delete) {
        String path = delete.path();
        if (!ZnodePath.isDeletable(path)) {
            return failed(CoordinationError.BAD_ARGUMENTS);
        }
        @Nullable Znode parent = edit.find(ZnodePath.parent(path));
        if (parent == null) {
            return failed(CoordinationError.NO_NODE);
        }
        if (!parent.acl().allows(Acl.DELETE, identities)) {
            return failed(CoordinationError.NO_AUTH);
        }
        @Nullable Znode node = edit.find(path);
        if (node == null) {
            return failed(CoordinationError.NO_NODE);
        }
        if (delete.version() != ANY_VERSION && delete.version() != node.version()) {
            return failed(CoordinationError.BAD_VERSION);
        }
        if (!node.children().isEmpty()) {
            return failed(CoordinationError.NOT_EMPTY);
        }
        remove(edit, path, node);
        return new ZnodeChangeResult.Deleted();
    }

    /// Deletes a childless znode without checking permissions.
    static void remove(TreeEdit edit, String path, Znode node) {
        edit.delete(path);
        @Nullable String quotaRoot = ZnodeQuotas.findQuotaRoot(edit, path);
        if (quotaRoot != null) {
            ZnodeQuotas.addUsage(edit, quotaRoot, -1, -node.dataLength());
        }
    }

    private ZnodeChangeResult setData(SetData set) {
        @Nullable Znode node = ZnodePath.isValid(set.path()) ? edit.find(set.path()) : null;
        @Nullable Failed failure = checkAccess(set.path(), node, Acl.WRITE);
        if (failure != null || node == null) {
            return failure == null ? failed(CoordinationError.NO_NODE) : failure;
        }
        byte @Nullable [] data = set.data();
        long deltaBytes = (data == null ? 0 : data.length) - (long) node.dataLength();
        @Nullable String quotaRoot =
                deltaBytes == 0 ? null : ZnodeQuotas.findQuotaRoot(edit, set.path());
        if (quotaRoot != null && ZnodeQuotas.exceedsHardLimit(edit, quotaRoot, 0, deltaBytes)) {
            return failed(CoordinationError.QUOTA_EXCEEDED);
        }
        if (set.version() != ANY_VERSION && set.version() != node.version()) {
            return failed(CoordinationError.BAD_VERSION);
        }
        Znode changed = edit.setData(set.path(), data, nextVersion(node.version()));
        if (quotaRoot != null) {
            ZnodeQuotas.addUsage(edit, quotaRoot, 0, deltaBytes);
        }
        return new ZnodeChangeResult.Changed(changed);
    }

    private ZnodeChangeResult setAcl(SetAcl set) {
        if (!ZnodePath.isValid(set.path())) {
            return failed(CoordinationError.BAD_ARGUMENTS);
        }
        @Nullable ZnodeAcl acl = ZnodeAclResolver.resolve(set.acl(), identities);
        if (acl == null) {
            return failed(CoordinationError.INVALID_ACL);
        }
        @Nullable Znode node = edit.find(set.path());
        @Nullable Failed failure = checkAccess(set.path(), node, Acl.ADMIN);
        if (failure != null || node == null) {
            return failure == null ? failed(CoordinationError.NO_NODE) : failure;
        }
        if (set.version() != ANY_VERSION && set.version() != node.aclVersion()) {
            return failed(CoordinationError.BAD_VERSION);
        }
        return new ZnodeChangeResult.Changed(
                edit.setAcl(set.path(), acl, nextVersion(node.aclVersion())));
    }

    private ZnodeChangeResult check(CheckVersion check) {
        @Nullable Znode node = ZnodePath.isValid(check.path()) ? edit.find(check.path()) : null;
        @Nullable Failed failure = checkAccess(check.path(), node, Acl.READ);
        if (failure != null || node == null) {
            return failure == null ? failed(CoordinationError.NO_NODE) : failure;
        }
        return check.version() != ANY_VERSION && check.version() != node.version()
                ? failed(CoordinationError.BAD_VERSION)
                : new ZnodeChangeResult.Checked();
    }

    private ZnodeChangeResult checkCreation(CheckCreation check) {
        ZnodeChangeResult readable = check(new CheckVersion(check.path(), ANY_VERSION));
        return readable instanceof ZnodeChangeResult.Checked
                        && edit.find(check.path()) instanceof Znode node
                        && node.czxid() != check.czxid()
                ? failed(CoordinationError.BAD_VERSION)
                : readable;
    }

    private @Nullable Failed checkAccess(String path, @Nullable Znode node, int permission) {
        if (!ZnodePath.isValid(path)) {
            return failed(CoordinationError.BAD_ARGUMENTS);
        }
        if (node == null) {
            return failed(CoordinationError.NO_NODE);
        }
        return node.acl().allows(permission, identities) ? null : failed(CoordinationError.NO_AUTH);
    }

    /// Skips -1, which clients use to mean any version.
    private static int nextVersion(int version) {
        return version + 1 == ANY_VERSION ? 0 : version + 1;
    }

    private static Failed failed(CoordinationError error) {
        return new Failed(error);
    }
}
