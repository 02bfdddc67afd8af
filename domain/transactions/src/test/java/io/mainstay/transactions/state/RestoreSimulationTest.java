package io.mainstay.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.TestScale;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.Abort;
import io.mainstay.transactions.command.GlobalTransactionCommand.Finish;
import io.mainstay.transactions.command.GlobalTransactionCommand.FireTimers;
import io.mainstay.transactions.command.GlobalTransactionCommand.Operate;
import io.mainstay.transactions.command.GlobalTransactionCommand.ParkUndecided;
import io.mainstay.transactions.command.GlobalTransactionCommand.Prepare;
import io.mainstay.transactions.command.GlobalTransactionCommand.RecordResult;
import io.mainstay.transactions.command.GlobalTransactionCommand.Register;
import io.mainstay.transactions.command.GlobalTransactionCommand.ReportSaga;
import io.mainstay.transactions.command.GlobalTransactionCommand.Submit;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.view.GlobalTransactionView;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;

/// Backs up random transactions of every mode at a random step, and lets the original finish them. The
/// restored machine may then make no call that contradicts their outcomes, and must reach the same ones.
class RestoreSimulationTest {
    private static final int SEEDS = TestScale.of(200, 2_000, 20_000);
    private static final int GIDS = 24;
    private static final int STEPS = 300;
    private static final long DAY_MS = 86_400_000;
    private static final TransactionPolicy POLICY =
            new TransactionPolicy(10_000, 1_000, 500, 2_000, 100 * DAY_MS, 0, 0, new TreeMap<>());
    private static final CallResult FAILURE = new CallResult(CallResult.Kind.FAILURE, "no");

    /// One cluster, with the calls that its services have yet to respond to.
    private static final class Cluster {
        final List<BranchCall> calls = new ArrayList<>();
        final GlobalTransactionView view = new GlobalTransactionView();
        final TransactionMachine machine = new TransactionMachine(view, calls::add);

        /// The gid and branch of each saga action that has no later compensation.
        final Set<String> effects = new HashSet<>();

        long nowMs = 1_000_000;

        TransactionReply apply(GlobalTransactionCommand command) {
            var applied = machine.apply(0, nowMs, command);
            machine.publish(0);
            applied.effects().forEach(Runnable::run);
            return applied.reply();
        }

        void advance(long ms) {
            nowMs += ms;
            while (machine.nextDueMs() <= nowMs) {
                apply(new FireTimers());
            }
        }

        void respond(BranchCall call, CallResult result) {
            if (call.op() == BranchOperation.COMPENSATE) {
                effects.remove(call.gid() + "/" + call.branch());
            } else if (call.mode() == TransactionMode.SAGA && result.equals(CallResult.SUCCESS)) {
                effects.add(call.gid() + "/" + call.branch());
            }
            apply(new RecordResult(call.number(), call.leg(), call.attempt(), result));
        }

        /// Lets days pass, so that every timeout and retry fires.
        void drain(Function<BranchCall, CallResult> services) {
            for (int day = 0; day < 3; day++) {
                advance(DAY_MS);
                while (!calls.isEmpty()) {
                    BranchCall call = calls.removeFirst();
                    respond(call, services.apply(call));
                }
            }
        }

        byte[] backup() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            machine.snapshot(
                    part -> {
                        byte[] copy = new byte[part.remaining()];
                        part.get(copy);
                        bytes.writeBytes(copy);
                    });
            return bytes.toByteArray();
        }

        List<GlobalTransaction> open() {
            return view.open().stream()
                    .sorted(Comparator.comparing(GlobalTransaction::gid))
                    .toList();
        }

        boolean hasSucceeded(String gid) {
            return Objects.requireNonNull(view.find(gid)).status() == TransactionStatus.SUCCEEDED;
        }
    }

    private static TransactionBranch branch(String id, List<Integer> predecessors) {
        return new TransactionBranch(
                id, "{}", predecessors, BranchLeg.to("http://do"), BranchLeg.to("http://undo"));
    }

    private static TransactionDraft draft(String gid, TransactionMode mode) {
        List<TransactionBranch> branches =
                switch (mode) {
                    case SAGA, MESSAGE ->
                            List.of(
                                    branch("01", List.of()),
                                    branch("02", List.of(0)),
                                    branch("03", List.of(1)));
                    case STATE_MACHINE -> List.of(branch(TransactionBranch.ENGINE_ID, List.of()));
                    case TCC, XA, WORKFLOW -> List.of();
                };
        return new TransactionDraft(gid, mode, POLICY, "http://check", "", "", branches);
    }

    private static GlobalTransactionCommand decision(
            String gid, TransactionMode mode, boolean commits) {
        return switch (mode) {
            case WORKFLOW -> new Finish(gid, commits, "");
            case STATE_MACHINE ->
                    new ReportSaga(
                            gid,
                            commits ? TransactionStatus.SUCCEEDED : TransactionStatus.FAILED,
                            "");
            case SAGA, TCC, XA, MESSAGE ->
                    commits ? new Submit(draft(gid, mode)) : new Abort(gid, "");
        };
    }

    private static void step(Cluster original, SplittableRandom random) {
        int number = random.nextInt(GIDS);
        String gid = "g" + number;
        TransactionMode mode = TransactionMode.values()[number % TransactionMode.values().length];
        int kind = random.nextInt(10);
        if (kind < 3 && !original.calls.isEmpty()) {
            BranchCall call = original.calls.remove(random.nextInt(original.calls.size()));
            original.respond(
                    call,
                    List.of(
                                    CallResult.SUCCESS,
                                    CallResult.SUCCESS,
                                    CallResult.SUCCESS,
                                    FAILURE,
                                    CallResult.unknown("down"))
                            .get(random.nextInt(5)));
        } else if (kind < 6) {
            original.apply(
                    mode == TransactionMode.SAGA
                            ? new Submit(draft(gid, mode))
                            : new Prepare(draft(gid, mode)));
            if (mode == TransactionMode.TCC || mode == TransactionMode.XA) {
                original.apply(new Register(gid, branch("01", List.of())));
            }
        } else if (kind < 8) {
            original.apply(decision(gid, mode, random.nextInt(4) > 0));
        } else {
            original.advance(random.nextInt(500));
        }
    }

    /// Returns the number of transactions that were parked.
    private static int run(long seed, boolean parks) {
        SplittableRandom random = new SplittableRandom(seed);
        Cluster original = new Cluster();
        int backupStep = random.nextInt(STEPS);
        byte[] backup = {};
        for (int i = 0; i < STEPS; i++) {
            if (i == backupStep) {
                backup = original.backup();
            }
            step(original, random);
        }
        original.open().forEach(each -> original.apply(decision(each.gid(), each.mode(), true)));
        original.drain(_ -> CallResult.SUCCESS);
        assertThat(original.open()).isEmpty();

        Cluster restored = new Cluster();
        restored.nowMs = original.nowMs;
        restored.machine.restore(original.machine.writtenVersion(), ByteBuffer.wrap(backup));
        restored.machine.publish(0);
        if (parks) {
            restored.apply(new ParkUndecided());
            restored.apply(new ParkUndecided());
        }
        List<BranchCall> unneeded = new ArrayList<>();
        restored.machine.forEachPendingCall(
                (call, isNeeded) -> (isNeeded ? restored.calls : unneeded).add(call));
        unneeded.forEach(call -> restored.respond(call, CallResult.unknown("lost")));
        Function<BranchCall, CallResult> services = call -> requireConsistent(original, call, seed);
        restored.drain(services);

        List<GlobalTransaction> parked = restored.open();
        assertThat(parked).allMatch(GlobalTransaction::isInDoubt);
        for (GlobalTransaction each : parked) {
            resolve(restored, each, original.hasSucceeded(each.gid()), random);
        }
        restored.drain(services);
        assertThat(restored.open()).as("seed %d", seed).isEmpty();
        for (GlobalTransaction each : restored.view.all()) {
            assertThat(restored.hasSucceeded(each.gid()))
                    .as("outcome of %s, seed %d", each.gid(), seed)
                    .isEqualTo(original.hasSucceeded(each.gid()));
        }
        assertThat(restored.effects)
                .as("actions without a compensation, seed %d", seed)
                .allMatch(
                        effect -> original.hasSucceeded(effect.substring(0, effect.indexOf('/'))));
        return parked.size();
    }

    private static CallResult requireConsistent(Cluster original, BranchCall call, long seed) {
        boolean hasSucceeded = original.hasSucceeded(call.gid());
        if (call.op() == BranchOperation.CHECK) {
            return hasSucceeded ? CallResult.SUCCESS : FAILURE;
        }
        assertThat(call.op())
                .as("a call that reverses %s, seed %d", call.gid(), seed)
                .isEqualTo(hasSucceeded ? call.mode().forward() : call.mode().backward());
        return CallResult.SUCCESS;
    }

    private static void resolve(
            Cluster restored, GlobalTransaction parked, boolean commits, SplittableRandom random) {
        assertThat(restored.apply(operate(parked, OperatorAction.RETRY)))
                .isInstanceOf(TransactionReply.Conflict.class);
        boolean byApplication =
                parked.mode() == TransactionMode.WORKFLOW
                        || (parked.mode() != TransactionMode.SAGA && random.nextBoolean());
        if (!commits && parked.mode() == TransactionMode.SAGA) {
            // Any action may have run after the backup.
            parked.branches()
                    .forEach(branch -> restored.effects.add(parked.gid() + "/" + branch.id()));
        }
        assertThat(
                        restored.apply(
                                byApplication
                                        ? decision(parked.gid(), parked.mode(), commits)
                                        : operate(
                                                parked,
                                                commits
                                                        ? OperatorAction.COMMIT
                                                        : OperatorAction.COMPENSATE)))
                .isInstanceOf(TransactionReply.Done.class);
    }

    private static Operate operate(GlobalTransaction parked, OperatorAction action) {
        return new Operate(parked.gid(), new OperatorRequest(action, "", "operator", "checked"));
    }

    @Test
    void restoreReversesNoOutcome() {
        int parked = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            parked += run(seed, true);
        }
        assertThat(parked).isGreaterThan(SEEDS);
    }

    @Test
    void restoreWithoutParkingIsDetected() {
        assertThatThrownBy(
                        () -> {
                            for (int seed = 0; seed < SEEDS; seed++) {
                                run(seed, false);
                            }
                        })
                .hasMessageContaining("reverses");
    }
}
