package io.mainstay.topics.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.command.AclCommand;

import java.util.TreeSet;

/// Stores the ACLs in `meta`. A reply is empty on success, otherwise an error message.
public final class AclsMachine extends SmallMachine<AclCommand, String> {

    private static final int ACL_BYTES = 420;

    private final TreeSet<KafkaAcl> acls = new TreeSet<>();
    private final NamespaceBytes heapBytes = new NamespaceBytes();
    private boolean changed;
    private volatile AclSet view = AclSet.NONE;

    public AclsMachine() {
        super(MachineId.ACLS, AclCommand.CODEC);
    }

    /// Returns the ACLs as of the last published command. Any thread.
    public AclSet view() {
        return view;
    }

    /// Returns the estimated heap. Any thread.
    public NamespaceBytes heapBytes() {
        return heapBytes;
    }

    /// An ACL is in three sorted sets and two indexes.
    public static long sizeOf(KafkaAcl acl) {
        return ACL_BYTES
                + 2 * HeapSize.of(acl.name())
                + HeapSize.of(acl.principal())
                + HeapSize.of(acl.host());
    }

    @Override
    public Applied<String> apply(long offset, long timeMs, AclCommand command) {
        TreeSet<KafkaAcl> next = new TreeSet<>(acls);
        command.removed().forEach(next::remove);
        next.addAll(command.added());
        if (next.size() > AclStore.MAX_ACLS) {
            return Applied.of("Too many ACLs (limit: %d)".formatted(AclStore.MAX_ACLS));
        }
        acls.clear();
        acls.addAll(next);
        changed = true;
        return Applied.of("");
    }

    @Override
    public void publish(long appliedOffset) {
        if (changed) {
            changed = false;
            view = AclSet.ofCluster(acls);
            heapBytes.clear();
            acls.forEach(acl -> heapBytes.add(QualifiedName.namespaceOf(acl.name()), sizeOf(acl)));
        }
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        KafkaAcl.CODEC.writeAll(out, acls);
    }

    @Override
    protected void read(FieldReader in) {
        acls.clear();
        acls.addAll(KafkaAcl.CODEC.readAll(in));
        changed = true;
    }
}
