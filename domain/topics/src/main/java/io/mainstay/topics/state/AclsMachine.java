package io.mainstay.topics.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.topics.api.AclPattern;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicCopy;
import io.mainstay.topics.command.AclCommand;

import java.util.TreeSet;
import java.util.stream.Stream;

/// Stores the contents of the [AclSet] in `meta`. A reply is empty on success, otherwise an error message.
///
/// Snapshot version 1 has the ACLs. Version 2 appends the closed patterns, the copies and [#isScanned].
public final class AclsMachine extends SmallMachine<AclCommand, String> {

    private static final int ACL_BYTES = 420;
    private static final int FIRST_VERSION = 1;
    private static final int VERSION = 2;

    private final TreeSet<KafkaAcl> acls = new TreeSet<>();
    private final TreeSet<AclPattern> closed = new TreeSet<>();
    private final TreeSet<TopicCopy> copies = new TreeSet<>();
    private volatile boolean isScanned;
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

    /// Returns whether the copies that 0.4.0 made are all recorded. Any thread.
    public boolean isScanned() {
        return isScanned;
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

    public static long sizeOf(TopicCopy copy) {
        return ACL_BYTES + 2 * HeapSize.of(copy.topic()) + HeapSize.of(copy.source());
    }

    @Override
    public Applied<String> apply(long offset, long timeMs, AclCommand command) {
        for (AclPattern pattern : command.opened()) {
            if (!closed.contains(pattern)) {
                return Applied.of(
                        "'%s' is not closed with this resource type and pattern type"
                                .formatted(QualifiedName.nameOf(pattern.name())));
            }
        }
        if (!command.added().isEmpty() || !command.removed().isEmpty()) {
            String error = changeAcls(command);
            if (!error.isEmpty()) {
                return Applied.of(error);
            }
        }
        command.opened().forEach(pattern -> changed |= closed.remove(pattern));
        command.removedCopies().forEach(copy -> changed |= copies.remove(copy));
        changed |= copies.addAll(command.addedCopies());
        if (command.completesScan()) {
            isScanned = true;
        }
        return Applied.of("");
    }

    private String changeAcls(AclCommand command) {
        TreeSet<KafkaAcl> next = new TreeSet<>(acls);
        command.removed().forEach(next::remove);
        next.addAll(command.added());
        TreeSet<AclPattern> nextClosed = new TreeSet<>(closed);
        if (command.staysClosed()) {
            allowedPatterns(acls).forEach(nextClosed::add);
        }
        allowedPatterns(next).forEach(nextClosed::remove);
        if (next.size() + nextClosed.size() > AclStore.MAX_ACLS) {
            return "Too many ACLs and closed resources (limit: %d)".formatted(AclStore.MAX_ACLS);
        }
        acls.clear();
        acls.addAll(next);
        closed.clear();
        closed.addAll(nextClosed);
        changed = true;
        return "";
    }

    private static Stream<AclPattern> allowedPatterns(TreeSet<KafkaAcl> acls) {
        return acls.stream().filter(acl -> acl.permission() == KafkaAcl.ALLOW).map(AclPattern::of);
    }

    @Override
    public void publish(long appliedOffset) {
        if (changed) {
            changed = false;
            view = AclSet.ofCluster(acls, closed, copies);
            heapBytes.clear();
            Stream.concat(acls.stream(), closed.stream().map(AclPattern::toPlaceholder))
                    .forEach(
                            acl ->
                                    heapBytes.add(
                                            QualifiedName.namespaceOf(acl.name()), sizeOf(acl)));
            copies.forEach(
                    copy -> heapBytes.add(QualifiedName.namespaceOf(copy.topic()), sizeOf(copy)));
        }
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        KafkaAcl.CODEC.writeAll(out, acls);
        if (writtenVersion() == VERSION) {
            AclPattern.CODEC.writeAll(out, closed);
            TopicCopy.CODEC.writeAll(out, copies);
            out.flag(isScanned);
        }
    }

    @Override
    protected void read(FieldReader in) {
        acls.clear();
        acls.addAll(KafkaAcl.CODEC.readAll(in));
        closed.clear();
        copies.clear();
        isScanned = false;
        if (in.hasMore()) {
            closed.addAll(AclPattern.CODEC.readAll(in));
            copies.addAll(TopicCopy.CODEC.readAll(in));
            isScanned = in.flag();
        }
        changed = true;
    }

    @Override
    public int snapshotVersion() {
        return VERSION;
    }

    @Override
    public int writtenVersion() {
        return closed.isEmpty() && copies.isEmpty() && !isScanned ? FIRST_VERSION : VERSION;
    }
}
