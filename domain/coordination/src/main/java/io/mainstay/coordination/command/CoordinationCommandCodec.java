package io.mainstay.coordination.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChange.CheckVersion;
import io.mainstay.coordination.api.ZnodeChange.Create;
import io.mainstay.coordination.api.ZnodeChange.Delete;
import io.mainstay.coordination.api.ZnodeChange.SetAcl;
import io.mainstay.coordination.api.ZnodeChange.SetData;
import io.mainstay.coordination.command.CoordinationCommand.Acquire;
import io.mainstay.coordination.command.CoordinationCommand.AddToCounter;
import io.mainstay.coordination.command.CoordinationCommand.AddToFilter;
import io.mainstay.coordination.command.CoordinationCommand.AttachSession;
import io.mainstay.coordination.command.CoordinationCommand.BindSession;
import io.mainstay.coordination.command.CoordinationCommand.CancelWait;
import io.mainstay.coordination.command.CoordinationCommand.CloseSession;
import io.mainstay.coordination.command.CoordinationCommand.Import;
import io.mainstay.coordination.command.CoordinationCommand.InNamespace;
import io.mainstay.coordination.command.CoordinationCommand.OpenSession;
import io.mainstay.coordination.command.CoordinationCommand.RaiseZxid;
import io.mainstay.coordination.command.CoordinationCommand.Release;
import io.mainstay.coordination.command.CoordinationCommand.RemoveFilter;
import io.mainstay.coordination.command.CoordinationCommand.Sweep;
import io.mainstay.coordination.command.CoordinationCommand.Write;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.ZnodeAclCodec;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes a [CoordinationCommand] as its kind followed by its fields in order. Znode versions are
/// stored plus one, because -1 is a valid value.
public final class CoordinationCommandCodec {

    /// The format level that introduced most of these commands.
    public static final int LEVEL = FormatLevel.CLUSTERS;

    /// Returns the format level that introduced a command. Commands not listed here get the newest
    /// level.
    public static int levelOf(CoordinationCommand command) {
        return switch (command) {
            case OpenSession _, AttachSession _, CloseSession _, Write _, Sweep _, RaiseZxid _ ->
                    LEVEL;
            case Acquire _, Release _, CancelWait _ -> LEVEL;
            case AddToCounter count when count.min() == Long.MIN_VALUE -> LEVEL;
            case Import _, InNamespace _, BindSession _ -> FormatLevel.V0_3;
            default -> FormatLevel.TOOLS;
        };
    }

    private static final int OPEN = 1;
    private static final int ATTACH = 2;
    private static final int CLOSE = 3;
    private static final int WRITE = 4;
    private static final int SWEEP = 5;
    private static final int RAISE = 6;
    private static final int ACQUIRE = 7;
    private static final int RELEASE = 8;
    private static final int ADD_TO_COUNTER = 9;
    private static final int CANCEL_WAIT = 10;
    private static final int ADD_TO_COUNTER_WITH_FLOOR = 11;
    private static final int ADD_TO_FILTER = 12;
    private static final int REMOVE_FILTER = 13;
    private static final int IMPORT = 14;
    private static final int IN_NAMESPACE = 15;
    private static final int BIND = 16;

    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int SET_DATA = 3;
    private static final int SET_ACL = 4;
    private static final int CHECK = 5;

    private CoordinationCommandCodec() {}

    public static ByteBuffer encode(CoordinationCommand command) {
        FieldWriter out = new FieldWriter(256);
        encode(out, command);
        return out.finish();
    }

    private static void encode(FieldWriter out, CoordinationCommand command) {
        switch (command) {
            case OpenSession open ->
                    out.number(OPEN).number(open.timeoutMs()).bytes(open.password());
            case AttachSession attach ->
                    out.number(ATTACH)
                            .number(attach.session())
                            .bytes(attach.password())
                            .number(attach.timeoutMs());
            case CloseSession close ->
                    out.number(CLOSE).number(close.session()).number(close.generation());
            case Write write -> write(out.number(WRITE), write);
            case Sweep sweep -> {
                out.number(SWEEP).number(sweep.paths().size());
                sweep.paths().forEach(out::text);
            }
            case RaiseZxid raise -> out.number(RAISE).number(raise.zxid());
            case Acquire(LockRequest request, boolean mayWait) ->
                    out.number(ACQUIRE)
                            .number(request.session())
                            .text(request.name())
                            .text(request.holder())
                            .number(request.permits())
                            .number(request.totalPermits())
                            .text(request.data())
                            .flag(mayWait);
            case Release release ->
                    out.number(RELEASE)
                            .number(release.session())
                            .text(release.name())
                            .text(release.holder());
            case CancelWait cancel ->
                    out.number(CANCEL_WAIT)
                            .number(cancel.session())
                            .text(cancel.name())
                            .text(cancel.holder());
            case AddToCounter count -> {
                boolean unbounded = count.min() == Long.MIN_VALUE;
                out.number(unbounded ? ADD_TO_COUNTER : ADD_TO_COUNTER_WITH_FLOOR)
                        .text(count.name())
                        .number(count.delta());
                if (!unbounded) {
                    out.number(count.min());
                }
            }
            case AddToFilter addition -> {
                out.number(ADD_TO_FILTER).text(addition.filter()).number(addition.expected());
                out.number(addition.hashes().length);
                for (long hash : addition.hashes()) {
                    out.number(hash);
                }
            }
            case Import batch -> ImportCodec.write(out.number(IMPORT), batch);
            case RemoveFilter removal -> out.number(REMOVE_FILTER).text(removal.filter());
            case InNamespace scoped -> {
                // The inner command comes first, so that isWrite finds its kind.
                encode(out.number(IN_NAMESPACE), scoped.command());
                out.text(scoped.namespace()).number(scoped.quota());
            }
            case BindSession bind ->
                    out.number(BIND).number(bind.session()).number(bind.generation());
        }
    }

    private static void write(FieldWriter out, Write write) {
        out.number(write.session()).number(write.generation()).number(write.identities().size());
        write.identities().forEach(identity -> ZnodeAclCodec.write(out, identity));
        out.number(write.changes().size());
        write.changes().forEach(change -> write(out, change));
    }

    private static void write(FieldWriter out, ZnodeChange change) {
        switch (change) {
            case Create create -> {
                out.number(CREATE).text(create.path()).bytesOrNull(create.data());
                ZnodeAclCodec.write(out, create.acl());
                out.number(create.mode().number()).number(create.ttlMs());
            }
            case Delete delete ->
                    out.number(DELETE).text(delete.path()).number(delete.version() + 1L);
            case SetData set ->
                    out.number(SET_DATA)
                            .text(set.path())
                            .bytesOrNull(set.data())
                            .number(set.version() + 1L);
            case SetAcl set -> {
                out.number(SET_ACL).text(set.path());
                ZnodeAclCodec.write(out, set.acl());
                out.number(set.version() + 1L);
            }
            case CheckVersion check ->
                    out.number(CHECK).text(check.path()).number(check.version() + 1L);
        }
    }

    /// Returns whether the bytes encode a [Write].
    public static boolean isWrite(ByteBuffer command) {
        int at = command.position();
        return command.get(command.get(at) == IN_NAMESPACE ? at + 1 : at) == WRITE;
    }

    public static CoordinationCommand decode(int level, ByteBuffer command) {
        FormatLevel.requireSupported(level);
        return decode(new FieldReader(command));
    }

    private static CoordinationCommand decode(FieldReader in) {
        int kind = (int) in.number();
        return switch (kind) {
            case OPEN -> {
                int timeoutMs = (int) in.number();
                yield new OpenSession(timeoutMs, in.bytes());
            }
            case ATTACH -> {
                long session = in.number();
                byte[] password = in.bytes();
                yield new AttachSession(session, password, (int) in.number());
            }
            case CLOSE -> {
                long session = in.number();
                yield new CloseSession(session, (int) in.number());
            }
            case WRITE -> readWrite(in);
            case SWEEP -> {
                int count = in.count(1);
                List<String> paths = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    paths.add(in.text());
                }
                yield new Sweep(paths);
            }
            case RAISE -> new RaiseZxid(in.number());
            case ACQUIRE -> {
                LockRequest request =
                        new LockRequest(
                                in.number(),
                                in.text(),
                                in.text(),
                                (int) in.number(),
                                (int) in.number(),
                                in.text());
                yield new Acquire(request, in.flag());
            }
            case RELEASE -> new Release(in.number(), in.text(), in.text());
            case ADD_TO_COUNTER -> new AddToCounter(in.text(), in.number());
            case CANCEL_WAIT -> new CancelWait(in.number(), in.text(), in.text());
            case ADD_TO_COUNTER_WITH_FLOOR -> new AddToCounter(in.text(), in.number(), in.number());
            case ADD_TO_FILTER -> {
                String filter = in.text();
                int expected = (int) in.number();
                long[] hashes = new long[in.count(1)];
                for (int i = 0; i < hashes.length; i++) {
                    hashes[i] = in.number();
                }
                yield new AddToFilter(filter, expected, hashes);
            }
            case IMPORT -> ImportCodec.read(in);
            case REMOVE_FILTER -> new RemoveFilter(in.text());
            case IN_NAMESPACE -> new InNamespace(decode(in), in.text(), in.number());
            case BIND -> new BindSession(in.number(), (int) in.number());
            default ->
                    throw new Check.InvariantViolation("Unknown coordination command kind " + kind);
        };
    }

    private static Write readWrite(FieldReader in) {
        long session = in.number();
        int generation = (int) in.number();
        int identityCount = in.count(2);
        List<AclIdentity> identity = new ArrayList<>(identityCount);
        for (int i = 0; i < identityCount; i++) {
            identity.add(ZnodeAclCodec.readIdentity(in));
        }
        int count = in.count(2);
        List<ZnodeChange> changes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            changes.add(readChange(in));
        }
        return new Write(session, generation, identity, changes);
    }

    private static ZnodeChange readChange(FieldReader in) {
        int kind = (int) in.number();
        String path = in.text();
        return switch (kind) {
            case CREATE -> {
                byte[] data = in.bytesOrNull();
                var acl = ZnodeAclCodec.read(in);
                CreateMode mode = NumberedEnum.of(CreateMode.class, in.number());
                yield new Create(path, data, acl, mode, in.number());
            }
            case DELETE -> new Delete(path, readVersion(in));
            case SET_DATA -> {
                byte[] data = in.bytesOrNull();
                yield new SetData(path, data, readVersion(in));
            }
            case SET_ACL -> {
                var acl = ZnodeAclCodec.read(in);
                yield new SetAcl(path, acl, readVersion(in));
            }
            case CHECK -> new CheckVersion(path, readVersion(in));
            default -> throw new Check.InvariantViolation("Unknown znode change kind " + kind);
        };
    }

    private static int readVersion(FieldReader in) {
        return (int) (in.number() - 1);
    }
}
