package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.cluster.ClusterMembers.Invitation;
import io.mainstay.kernel.cluster.MemberCommand.InitCa;
import io.mainstay.kernel.cluster.MemberCommand.Invite;
import io.mainstay.kernel.cluster.MemberCommand.Join;
import io.mainstay.kernel.cluster.MemberCommand.Leave;
import io.mainstay.kernel.cluster.MemberCommand.LeaveIfRedundant;
import io.mainstay.kernel.cluster.MemberCommand.RotateCa;
import io.mainstay.kernel.cluster.MemberCommand.Started;
import io.mainstay.kernel.cluster.MemberCommand.UpdateIf;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.runtime.EncodedCommand;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/// The state machine in the metadata raft group `meta` that holds the [ClusterMembers].
public final class MembersMachine implements StateMachine<MemberCommand, MemberOutcome> {

    /// The max number of open invitations. Tokens expire, so no deployment needs more.
    static final int MAX_INVITATIONS = 100;

    private static final int SNAPSHOT_VERSION = 1;
    private static final ClusterMember NO_MEMBER =
            new ClusterMember(0, "", "", "", new TreeMap<>(), "", "", 0);

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private ClusterMembers state = ClusterMembers.NONE;
    private volatile ClusterMembers view = ClusterMembers.NONE;
    private Supplier<DataGroups> dataGroups = () -> DataGroups.initial(1);

    /// Sets the source of the data groups as of the command that is being applied. Call before
    /// `meta` opens.
    public void setDataGroups(Supplier<DataGroups> applied) {
        dataGroups = applied;
    }

    /// Returns the published view of the members. Callable on any thread.
    public ClusterMembers members() {
        return view;
    }

    /// Runs `listener` on the apply thread whenever [#members] changes. It must not block.
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public MachineId id() {
        return MachineId.MEMBERS;
    }

    @Override
    public MemberCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(MemberCommand.CODEC, version, command);
    }

    @Override
    public Applied<MemberOutcome> apply(long offset, long timeMs, MemberCommand command) {
        return Applied.of(
                switch (command) {
                    case Invite invite -> invite(invite, timeMs);
                    case Join join -> join(join, null, timeMs);
                    case MemberCommand.JoinAsPart(Join join, RestorePart part) ->
                            join(join, part, timeMs);
                    case MemberCommand.ResetMembers(List<ClusterMember> members) -> reset(members);
                    case Started(ClusterMember member) -> start(member);
                    case UpdateIf update -> updateIf(update);
                    case Leave(int node) -> leave(node);
                    case LeaveIfRedundant(int node) -> leaveIfRedundant(node);
                    case InitCa(byte[] secret) -> {
                        if (state.authority() == null) {
                            state = state.with(secret);
                        }
                        yield new MemberOutcome.Done(NO_MEMBER);
                    }
                    case RotateCa(byte[] certifying, byte[] other) -> {
                        state = state.with(certifying, other);
                        yield new MemberOutcome.Done(NO_MEMBER);
                    }
                });
    }

    private MemberOutcome invite(Invite invite, long timeMs) {
        SortedMap<String, Invitation> open = new TreeMap<>(state.invitations());
        open.values().removeIf(each -> each.endMs() <= timeMs);
        if (open.size() >= MAX_INVITATIONS) {
            return new MemberOutcome.Rejected(
                    "Too many open invitations (%d); they expire within an hour."
                            .formatted(open.size()));
        }
        open.put(invite.token(), new Invitation(invite.endMs(), ""));
        state = state.with(open);
        return new MemberOutcome.Done(NO_MEMBER);
    }

    private MemberOutcome join(Join join, @Nullable RestorePart part, long timeMs) {
        Invitation invitation = state.invitations().get(join.token());
        if (invitation == null || invitation.endMs() <= timeMs) {
            return new MemberOutcome.Rejected(
                    "The join token is unknown or older than an hour: create a new one with 'mainstay cluster invite'.");
        }
        String directory = join.member().directory();
        if (!invitation.directory().isEmpty() && !invitation.directory().equals(directory)) {
            return new MemberOutcome.Rejected(
                    "The join token was used by another node: create a new one with 'mainstay cluster invite'.");
        }
        if (part != null) {
            MemberOutcome place = new PendingParts(state).findPlace(part, directory);
            return place instanceof MemberOutcome.Done(ClusterMember placeholder)
                    ? admit(
                            join.token(),
                            invitation,
                            join.member().withId(placeholder.node()).withPendingPart(part))
                    : place;
        }
        if (state.findByDirectory(directory) != null) {
            // A retry after a lost response.
            return start(join.member());
        }
        if (!invitation.directory().isEmpty()) {
            return new MemberOutcome.Rejected(
                    "The node that joined with this token was removed: create a new token with 'mainstay cluster invite'.");
        }
        return admit(join.token(), invitation, join.member().withId(state.lastNode() + 1));
    }

    private MemberOutcome admit(String token, Invitation invitation, ClusterMember member) {
        SortedMap<String, Invitation> open = new TreeMap<>(state.invitations());
        open.put(token, new Invitation(invitation.endMs(), member.directory()));
        state = state.with(open).with(member);
        return new MemberOutcome.Done(member);
    }

    private MemberOutcome reset(List<ClusterMember> members) {
        for (int node : state.byNode().keySet()) {
            if (members.stream().noneMatch(member -> member.node() == node)) {
                state = state.without(node);
            }
        }
        state = state.with(new TreeMap<>());
        members.forEach(member -> state = state.with(member));
        return new MemberOutcome.Done(NO_MEMBER);
    }

    private MemberOutcome start(ClusterMember member) {
        ClusterMember existing = state.findByDirectory(member.directory());
        if (existing == null && !state.byNode().isEmpty()) {
            return new MemberOutcome.Rejected(
                    "Node " + member.node() + " is no longer a member of this cluster.");
        }
        ClusterMember updated = existing == null ? member : member.withId(existing.node());
        if (!updated.equals(existing)) {
            state = state.with(updated);
        }
        return new MemberOutcome.Done(updated);
    }

    private MemberOutcome updateIf(UpdateIf update) {
        return update.expected().equals(state.byNode().get(update.expected().node()))
                ? start(update.member())
                : MemberOutcome.Rejected.CONFLICT;
    }

    private MemberOutcome leaveIfRedundant(int node) {
        Set<Integer> members = state.byNode().keySet();
        for (DataGroup group : dataGroups.get().byId().values()) {
            List<Integer> hosts = group.hosts();
            List<Integer> present = hosts.stream().filter(members::contains).toList();
            if (group.isActive()
                    && present.contains(node)
                    && present.size() - 1 <= hosts.size() / 2) {
                return new MemberOutcome.Rejected(
                        "Node %s was not removed: raft group %d cannot continue without its replica."
                                .formatted(state.nameOf(node), group.id()));
            }
        }
        return leave(node);
    }

    private MemberOutcome leave(int node) {
        ClusterMember member = state.byNode().get(node);
        if (member == null) {
            return new MemberOutcome.Rejected("There is no node " + node + ".");
        }
        state = state.without(node);
        return new MemberOutcome.Done(member);
    }

    @Override
    public void publish(long appliedOffset) {
        if (view != state) {
            view = state;
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        sink.write(encodeState());
    }

    private ByteBuffer encodeState() {
        FieldWriter out = new FieldWriter(1024);
        state.write(out);
        return out.finish();
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(version == SNAPSHOT_VERSION, "unsupported members snapshot version %d", version);
        state = ClusterMembers.read(new FieldReader(section));
    }

    @Override
    public int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        crc.update(encodeState());
        return crc.getValue();
    }
}
