package io.mainstay.coordination.state;

import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// A test session that encodes its commands and applies the decoded result to a state machine.
final class MachineTestSession {

    static final List<Acl> OPEN = List.of(new Acl(Acl.ALL, AclIdentity.ANYONE));

    final CoordinationMachine machine;
    final SessionOutcome.Open session;
    List<AclIdentity> identities = List.of(new AclIdentity("ip", "127.0.0.1"));
    long timeMs = 1_000;

    MachineTestSession(CoordinationMachine machine) {
        this.machine = machine;
        this.session =
                (SessionOutcome.Open)
                        apply(
                                machine,
                                timeMs,
                                new CoordinationCommand.OpenSession(10_000, new byte[] {1, 2}));
    }

    static Object apply(CoordinationMachine machine, long timeMs, CoordinationCommand command) {
        return machine.apply(
                        0,
                        timeMs,
                        machine.decode(
                                CoordinationCommand.LEVEL,
                                CoordinationCommand.CODEC.encode(command)))
                .reply();
    }

    WriteOutcome write(ZnodeChange... changes) {
        return (WriteOutcome)
                apply(
                        machine,
                        timeMs,
                        new CoordinationCommand.Write(
                                session.session(),
                                session.generation(),
                                identities,
                                List.of(changes)));
    }

    ZnodeChangeResult writeOne(ZnodeChange change) {
        return write(change).results().getFirst();
    }

    ZnodeChangeResult create(String path, CreateMode mode) {
        return writeOne(create(path, mode, "data"));
    }

    static ZnodeChange.Create create(String path, CreateMode mode, String data) {
        return new ZnodeChange.Create(path, data.getBytes(StandardCharsets.UTF_8), OPEN, mode, 0);
    }
}
