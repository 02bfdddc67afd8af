package io.mainstay.coordination.service;

import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.SessionTracker;
import io.mainstay.kernel.runtime.TrackedSession;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.stream.Stream;

/// The sessions of one tree, for its [SessionTracker].
record TreeSessions(CoordinationMachine tree) implements SessionTracker.Sessions {

    private static final Logger LOG = LoggerFactory.getLogger(TreeSessions.class);

    @Override
    public boolean contains(long session) {
        return tree.session(session) != null;
    }

    @Override
    public int count() {
        return tree.sessions().size();
    }

    @Override
    public Stream<TrackedSession> stream() {
        return tree.sessions().stream()
                .map(one -> new TrackedSession(one.id(), one.timeoutMs(), one.generation()));
    }

    @Override
    public MachineId machine() {
        return MachineId.COORDINATION;
    }

    @Override
    public EncodedCommand expire(TrackedSession session) {
        LOG.info(
                "Session 0x{} expired: no heartbeat for {} ms",
                Long.toHexString(session.id()),
                session.timeoutMs());
        return EncodedCommand.of(
                CoordinationCommand.CODEC,
                new CoordinationCommand.CloseSession(session.id(), session.generation()),
                true);
    }
}
