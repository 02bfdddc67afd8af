package io.mainstay.coordination.service;

import io.mainstay.common.Result;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.kernel.runtime.SessionTracker;
import io.mainstay.kernel.runtime.TrackedSession;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The sessions of one tree, for its [SessionTracker].
record TreeSessions(
        CoordinationMachine machine,
        BiConsumer<CoordinationCommand, Consumer<Result<Object>>> proposer)
        implements SessionTracker.Sessions {

    private static final Logger LOG = LoggerFactory.getLogger(TreeSessions.class);

    @Override
    public boolean contains(long session) {
        return machine.session(session) != null;
    }

    @Override
    public int count() {
        return machine.sessions().size();
    }

    @Override
    public Stream<TrackedSession> stream() {
        return machine.sessions().stream()
                .map(one -> new TrackedSession(one.id(), one.timeoutMs(), one.generation()));
    }

    @Override
    public void expire(TrackedSession session, Runnable done) {
        LOG.info(
                "Session 0x{} expired: no heartbeat for {} ms",
                Long.toHexString(session.id()),
                session.timeoutMs());
        proposer.accept(
                new CoordinationCommand.CloseSession(session.id(), session.generation()),
                _ -> done.run());
    }
}
