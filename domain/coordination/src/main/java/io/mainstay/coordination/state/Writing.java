package io.mainstay.coordination.state;

import io.mainstay.coordination.api.Change;
import io.mainstay.coordination.api.Change.CheckVersion;
import io.mainstay.coordination.api.Change.Create;
import io.mainstay.coordination.api.Change.Delete;
import io.mainstay.coordination.api.Change.SetAccess;
import io.mainstay.coordination.api.Change.SetData;
import io.mainstay.coordination.api.ChangeResult;
import io.mainstay.coordination.api.ChangeResult.Failed;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.tree.AccessList;
import io.mainstay.coordination.tree.AccessRules;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Identity;
import io.mainstay.coordination.tree.TreeEdit;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;

/// Checks changes of one client and makes them, in the order in which ZooKeeper checks: a request that is wrong in two ways gets the same answer.
final class Writing {

    private static final int ANY = -1;
    private static final int SEQUENCE_DIGITS = 10;

    private final TreeEdit edit;
    private final long session;
    private final List<Identity> who;

    /// @param session 0: none
    Writing(TreeEdit edit, long session, List<Identity> who) {
        this.edit = edit;
        this.session = session;
        this.who = who;
    }

    ChangeResult make(Change change) {
        return switch (change) {
            case Create create -> create(create);
            case Delete delete -> delete(delete);
            case SetData set -> setData(set);
            case SetAccess set -> setAccess(set);
            case CheckVersion check -> check(check);
        };
    }

    private ChangeResult create(Create create) {
        CreateMode mode = create.mode();
        boolean ttlIsGood =
                mode.hasTtl()
                        ? create.ttlMs() > 0 && create.ttlMs() <= Znode.MAX_TTL_MS
                        : create.ttlMs() == 0;
        if (!ttlIsGood
                || create.path().indexOf('/') < 0
                || create.path().indexOf('\0') >= 0
                || mode.isEphemeral() && session == 0) {
            return failed(CoordinationError.BAD_ARGUMENTS);
        }
        @Nullable AccessList access = AccessRules.resolved(create.access(), who);
        if (access == null) {
            return failed(CoordinationError.INVALID_ACL);
        }
        @Nullable Znode parent = edit.find(ZnodePath.parent(create.path()));
        if (parent == null) {
            return failed(CoordinationError.NO_NODE);
        }
        if (!parent.access().allows(Acl.CREATE, who)) {
            return failed(CoordinationError.NO_AUTH);
        }
        String path =
                mode.isSequential()
                        ? create.path() + sequence(parent.createdChildren())
                        : create.path();
        if (!ZnodePath.isGood(path)) {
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
        @Nullable String limited = Quotas.limited(edit, path);
        if (limited != null && Quotas.refuses(edit, limited, 1, bytes)) {
            return failed(CoordinationError.QUOTA_EXCEEDED);
        }
        Znode node = edit.create(path, data, access, owner(create));
        if (limited != null) {
            Quotas.used(edit, limited, 1, bytes);
        }
        Quotas.begun(edit, path);
        return new ChangeResult.Created(path, node);
    }

    /// Ten characters, with the sign of a number that has overflowed.
    private static String sequence(int number) {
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

    private ChangeResult delete(Delete delete) {
        String path = delete.path();
        if (!ZnodePath.isDeletable(path)) {
            return failed(CoordinationError.BAD_ARGUMENTS);
        }
        @Nullable Znode parent = edit.find(ZnodePath.parent(path));
        if (parent == null) {
            return failed(CoordinationError.NO_NODE);
        }
        if (!parent.access().allows(Acl.DELETE, who)) {
            return failed(CoordinationError.NO_AUTH);
        }
        @Nullable Znode node = edit.find(path);
        if (node == null) {
            return failed(CoordinationError.NO_NODE);
        }
        if (delete.version() != ANY && delete.version() != node.version()) {
            return failed(CoordinationError.BAD_VERSION);
        }
        if (!node.children().isEmpty()) {
            return failed(CoordinationError.NOT_EMPTY);
        }
        remove(edit, path, node);
        return new ChangeResult.Deleted();
    }

    /// Deletes a znode without children, whoever wants it.
    static void remove(TreeEdit edit, String path, Znode node) {
        edit.delete(path);
        @Nullable String limited = Quotas.limited(edit, path);
        if (limited != null) {
            Quotas.used(edit, limited, -1, -node.dataLength());
        }
    }

    private ChangeResult setData(SetData set) {
        @Nullable Znode node = ZnodePath.isGood(set.path()) ? edit.find(set.path()) : null;
        @Nullable Failed refusal = refusal(set.path(), node, Acl.WRITE);
        if (refusal != null || node == null) {
            return refusal == null ? failed(CoordinationError.NO_NODE) : refusal;
        }
        byte @Nullable [] data = set.data();
        long more = (data == null ? 0 : data.length) - (long) node.dataLength();
        @Nullable String limited = more == 0 ? null : Quotas.limited(edit, set.path());
        if (limited != null && Quotas.refuses(edit, limited, 0, more)) {
            return failed(CoordinationError.QUOTA_EXCEEDED);
        }
        if (set.version() != ANY && set.version() != node.version()) {
            return failed(CoordinationError.BAD_VERSION);
        }
        Znode changed = edit.setData(set.path(), data, next(node.version()));
        if (limited != null) {
            Quotas.used(edit, limited, 0, more);
        }
        return new ChangeResult.Changed(changed);
    }

    private ChangeResult setAccess(SetAccess set) {
        if (!ZnodePath.isGood(set.path())) {
            return failed(CoordinationError.BAD_ARGUMENTS);
        }
        @Nullable AccessList access = AccessRules.resolved(set.access(), who);
        if (access == null) {
            return failed(CoordinationError.INVALID_ACL);
        }
        @Nullable Znode node = edit.find(set.path());
        @Nullable Failed refusal = refusal(set.path(), node, Acl.ADMIN);
        if (refusal != null || node == null) {
            return refusal == null ? failed(CoordinationError.NO_NODE) : refusal;
        }
        if (set.version() != ANY && set.version() != node.accessVersion()) {
            return failed(CoordinationError.BAD_VERSION);
        }
        return new ChangeResult.Changed(
                edit.setAccess(set.path(), access, next(node.accessVersion())));
    }

    private ChangeResult check(CheckVersion check) {
        @Nullable Znode node = ZnodePath.isGood(check.path()) ? edit.find(check.path()) : null;
        @Nullable Failed refusal = refusal(check.path(), node, Acl.READ);
        if (refusal != null || node == null) {
            return refusal == null ? failed(CoordinationError.NO_NODE) : refusal;
        }
        return check.version() != ANY && check.version() != node.version()
                ? failed(CoordinationError.BAD_VERSION)
                : new ChangeResult.Checked();
    }

    private @Nullable Failed refusal(String path, @Nullable Znode node, int permission) {
        if (!ZnodePath.isGood(path)) {
            return failed(CoordinationError.BAD_ARGUMENTS);
        }
        if (node == null) {
            return failed(CoordinationError.NO_NODE);
        }
        return node.access().allows(permission, who) ? null : failed(CoordinationError.NO_AUTH);
    }

    /// -1 means any version to a client, so no znode ever has it.
    private static int next(int version) {
        return version + 1 == ANY ? 0 : version + 1;
    }

    private static Failed failed(CoordinationError error) {
        return new Failed(error);
    }
}
