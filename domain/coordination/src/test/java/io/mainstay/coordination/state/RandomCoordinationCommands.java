package io.mainstay.coordination.state;

import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.Znode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;

/// Generates mostly valid commands from a seed.
final class RandomCoordinationCommands {

    static final AclIdentity ANN = new AclIdentity("digest", "ann:x");

    private RandomCoordinationCommands() {}

    static CoordinationCommand next(Random random, CoordinationMachine machine, int step) {
        machine.publish(step);
        List<SessionView> sessions = new ArrayList<>(machine.sessions());
        sessions.sort(Comparator.comparingLong(SessionView::id));
        if (sessions.size() < 2 || random.nextInt(30) == 0) {
            return new CoordinationCommand.OpenSession(1_000 + step, new byte[] {(byte) step});
        }
        SessionView session = sessions.get(random.nextInt(sessions.size()));
        int dice = random.nextInt(40);
        if (dice == 0) {
            return new CoordinationCommand.CloseSession(session.id(), session.generation());
        }
        if (dice == 1) {
            return new CoordinationCommand.Sweep(
                    machine.defaultNamespace().findExpired(step, true, "", 10));
        }
        if (dice == 2) {
            return imported(random, step);
        }
        if (dice < 8) {
            return lock(random, session.id());
        }
        List<ZnodeChange> changes = new ArrayList<>();
        for (int i = random.nextInt(5) == 0 ? 4 : 1; i > 0; i--) {
            changes.add(change(random));
        }
        return new CoordinationCommand.Write(
                session.id(), session.generation(), List.of(ANN), changes);
    }

    private static CoordinationCommand imported(Random random, int step) {
        long owner = List.of(0L, Znode.CONTAINER, -20L).get(random.nextInt(3));
        ImportedZnode znode =
                new ImportedZnode(
                        change(random).path(),
                        new byte[step % 5],
                        MachineTestSession.OPEN,
                        owner,
                        new Znode.Stamps(1, step, step, 0, step),
                        new Znode.Versions(step, 0, random.nextInt(9)));
        return new CoordinationCommand.Import(step + 1L, List.of(znode));
    }

    private static CoordinationCommand lock(Random random, long session) {
        String name = "lock" + random.nextInt(4);
        String holder = "h" + random.nextInt(3);
        int of = name.endsWith("0") ? 3 : 1;
        return switch (random.nextInt(5)) {
            case 0, 1 ->
                    new CoordinationCommand.Acquire(
                            new LockRequest(session, name, holder, 1, of, "x"),
                            random.nextBoolean());
            case 2, 3 -> new CoordinationCommand.Release(session, name, holder);
            default -> new CoordinationCommand.AddToCounter(name, random.nextInt(5) - 2);
        };
    }

    static ZnodeChange change(RandomGenerator random) {
        StringBuilder path = new StringBuilder();
        for (int depth = 1 + random.nextInt(3); depth > 0; depth--) {
            path.append('/').append((char) ('a' + random.nextInt(5)));
        }
        String at = path.toString();
        byte[] data = random.nextInt(8) == 0 ? null : new byte[random.nextInt(9)];
        List<Acl> access =
                random.nextInt(3) == 0 ? List.of(new Acl(Acl.ALL, ANN)) : MachineTestSession.OPEN;
        CreateMode mode = CreateMode.values()[random.nextInt(CreateMode.values().length)];
        return switch (random.nextInt(8)) {
            case 0, 1, 2, 3 ->
                    new ZnodeChange.Create(at, data, access, mode, mode.hasTtl() ? 20 : 0);
            case 4 -> new ZnodeChange.Delete(at, -1);
            case 5 -> new ZnodeChange.SetData(at, data, random.nextInt(3) - 1);
            case 6 -> new ZnodeChange.SetAcl(at, access, -1);
            default -> new ZnodeChange.CheckVersion(at, -1);
        };
    }
}
