package io.mainstay.keyspace.placement;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.FrozenStateAccount;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.MoveStep;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.NamespacePlacement.Move;
import io.mainstay.keyspace.command.NamespacePlacement.Shard;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.view.ClusterClients;
import io.mainstay.keyspace.view.NamespaceData;
import io.mainstay.keyspace.view.SlotClaim;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// One attempt to move hash slots, at the leader of their source. Confined to the placement loop.
///
/// ```
/// begin    target     discards what an earlier attempt has staged
/// copy     target     stages the keys, then their changes, while the source serves clients
/// freeze   source     raises its epoch, so that requests are rejected and wait for the directory
/// copy     target     stages the last changes, once no popped element can return
/// finish   target     adds the keys and raises its epoch: the commit point
/// release  source     deletes the keys
/// publish  directory  names the new epochs, and requests continue
/// ```
/// Any failure ends the attempt. The next one learns from the target whether the move is committed.
/// Each step follows the commit of the previous one, so a backup's cut is a state that it can resume.
final class SlotMover {
    private static final Logger LOG = LoggerFactory.getLogger(SlotMover.class);
    private static final int MAX_PASSES = 8;
    private static final int MAX_CHUNK_ATTEMPTS = 3;
    private static final int MAX_TICKET_WAIT_TICKS = 30;

    /// A larger namespace is not copied from the start while its clients wait.
    private static final long MAX_FROZEN_COPY_BYTES = 16 << 20;

    /// A node may hold a moving key three times: at the source, encoded, and at the target.
    private static final int HEAP_PER_KEY_BYTE = 8;

    /// Up to this difference between the groups' times, deadlines stay as they are.
    private static final long MAX_CLOCK_OFFSET_MS = 50;

    private static final String POP_PENDING =
            "an unreachable node may still return popped elements: start or remove it";

    private final PlacementParts node;
    private final Replica<KeyspaceMachine, CommandOutcome> source;
    private final String namespace;
    private final SlotSet sourceSlots;
    private final Move move;
    private final FrozenStateAccount replaced;
    private KeyExporter exporter;
    private @Nullable Runnable onNextTick = this::start;
    private long allocatedBeforePass;
    private long attempt;
    private int nextChunk;
    private boolean hasEnded;

    SlotMover(
            PlacementParts node,
            Replica<KeyspaceMachine, CommandOutcome> source,
            NamespacePlacement placement,
            Move move) {
        this.node = node;
        this.source = source;
        this.namespace = placement.namespace();
        this.sourceSlots = placement.slotsIn(move.source());
        this.move = move;
        this.exporter = new KeyExporter(move.slots(), 0);
        long storedBytes = data().usedBytes();
        this.replaced =
                new FrozenStateAccount(
                        source.group().memory(),
                        () ->
                                Math.min(
                                        storedBytes,
                                        source.machine().allocatedBytes() - allocatedBeforePass));
    }

    void tick() {
        if (!hasEnded && onNextTick instanceof Runnable step) {
            onNextTick = null;
            step.run();
        }
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void end() {
        if (!hasEnded) {
            hasEnded = true;
            replaced.close();
        }
    }

    private KeyspaceState view() {
        return source.machine().view();
    }

    private NamespaceData data() {
        return view().keyspace().namespace(namespace);
    }

    private boolean isFrozen() {
        return view().epochOf(namespace) == move.epoch();
    }

    private void start() {
        source.read(_ -> CommandOutcome.of(Reply.OK), node.onLoop(ifApplied(_ -> begin())));
    }

    private void begin() {
        long beforeMs = source.group().timeMs();
        writeTarget(
                new KeyspaceCommand.BeginImport(namespace, move.epoch()),
                reply -> {
                    List<Reply> items = ((Reply.Array) reply).items();
                    attempt = ((Reply.Int) items.getFirst()).value();
                    long targetMs = ((Reply.Int) items.getLast()).value();
                    if (targetMs < beforeMs - MAX_CLOCK_OFFSET_MS
                            || targetMs > source.group().timeMs() + MAX_CLOCK_OFFSET_MS) {
                        exporter = new KeyExporter(move.slots(), targetMs - beforeMs);
                    }
                    onBegun();
                });
    }

    private void onBegun() {
        GroupUsage.Part own =
                GroupUsage.partOf(view(), namespace, source.id() == node.groups().home());
        if (attempt == MoveStep.FINISHED) {
            release();
        } else if (attempt == MoveStep.CANCELLED
                || own.highestEpoch() > move.epoch()
                || !own.slots().equals(sourceSlots)
                || (isFrozen() && own.bytes() > MAX_FROZEN_COPY_BYTES)) {
            cancel("the move was interrupted");
        } else {
            LOG.info(
                    "Moving the Redis hash slots {} of namespace '{}' from raft group {} to {}",
                    move.slots(),
                    namespace,
                    source.group().name(),
                    GroupInfo.of(move.target()).name());
            copy(1, Long.MAX_VALUE);
        }
    }

    /// Repeats passes while they become shorter.
    private void copy(int pass, long previousBytes) {
        allocatedBeforePass = source.machine().allocatedBytes();
        long bytes = exporter.startPass(data());
        sendChunks(
                () -> {
                    if (bytes > KeyExporter.CHUNK_BYTES
                            && bytes < previousBytes
                            && pass < MAX_PASSES) {
                        copy(pass + 1, bytes);
                    } else if (hasPopOfFailedNode()) {
                        cancel(POP_PENDING);
                    } else {
                        retain(sourceSlots, () -> finishWithoutTickets(MAX_TICKET_WAIT_TICKS));
                    }
                });
    }

    private boolean hasPopOfFailedNode() {
        ClusterClients clients = view().clients();
        return clients.tickets().ofNamespace(namespace).stream()
                .anyMatch(
                        ticket ->
                                clients.runs().get(ticket.id().run())
                                                instanceof ClusterClients.Run run
                                        && run.isDropped());
    }

    private void sendChunks(Runnable then) {
        long maxKeyBytes = view().memory().smallestHeapBytes() / HEAP_PER_KEY_BYTE;
        if (exporter.largestKeyBytes() > maxKeyBytes) {
            cancel("a key exceeds %d bytes, an eighth of the smallest heap".formatted(maxKeyBytes));
        } else if (!isFrozen() && isShortOfMemory()) {
            retain(sourceSlots, () -> sendChunks(then));
        } else if (exporter.nextChunk() instanceof KeyExporter.Chunk chunk) {
            send(
                    new KeyspaceCommand.ImportChunk(
                            namespace, attempt, nextChunk++, chunk.bytes(), chunk.endsRecord()),
                    MAX_CHUNK_ATTEMPTS,
                    then);
        } else {
            then.run();
        }
    }

    /// Whether the pass keeps too many values that writes have replaced.
    private boolean isShortOfMemory() {
        try {
            replaced.update();
            return false;
        } catch (FrozenStateAccount.ExceededException _) {
            return true;
        }
    }

    private void send(KeyspaceCommand.ImportChunk chunk, int attemptsLeft, Runnable then) {
        node.write(
                move.target(),
                chunk,
                result -> {
                    if (result.isApplied() || hasEnded) {
                        ifApplied(_ -> sendChunks(then)).accept(result);
                    } else if (attemptsLeft > 1) {
                        onNextTick = () -> send(chunk, attemptsLeft - 1, then);
                    } else {
                        cancel(result.message());
                    }
                });
    }

    private void finishWithoutTickets(int ticksLeft) {
        KeyspaceState frozen = view();
        if (!frozen.clients().tickets().ofNamespace(namespace).isEmpty()) {
            onNextTick =
                    ticksLeft == 0
                            ? () -> cancel(POP_PENDING)
                            : () -> finishWithoutTickets(ticksLeft - 1);
            return;
        }
        NamespaceData data = frozen.keyspace().namespace(namespace);
        exporter.startPass(data);
        exporter.deleteExpired(frozen.timeMs());
        var finish =
                new KeyspaceCommand.FinishImport(
                        namespace,
                        attempt,
                        move.slots(),
                        frozen.keyspace().version(),
                        data.notifyFlags(),
                        IntStream.range(0, RedisCommands.DATABASES)
                                .mapToObj(frozen.memory().policiesOf(namespace))
                                .toList());
        sendChunks(() -> writeTarget(finish, _ -> release()));
    }

    private void release() {
        SlotSet own =
                GroupUsage.partOf(view(), namespace, source.id() == node.groups().home()).slots();
        retain(own.minus(move.slots()), () -> publish(row -> row.afterMove(move)));
    }

    private void cancel(String reason) {
        writeTarget(
                new KeyspaceCommand.CancelImport(namespace, move.epoch()),
                state -> {
                    if (state.equals(Reply.of(MoveStep.FINISHED))) {
                        release();
                        return;
                    }
                    LOG.warn(
                            "Cannot move Redis keys of namespace '{}', retrying later: {}",
                            namespace,
                            reason);
                    boolean keepsSlots =
                            view().claims()
                                    .getOrDefault(namespace, SlotClaim.NOTHING)
                                    .slots()
                                    .equals(sourceSlots);
                    publish(
                            row ->
                                    isFrozen() && keepsSlots
                                            ? row.settled(
                                                    reason,
                                                    new Shard(
                                                            move.source(),
                                                            move.epoch(),
                                                            sourceSlots))
                                            : row.settled(reason));
                });
    }

    private void publish(UnaryOperator<NamespacePlacement> change) {
        NamespacePlacement row = node.directory().placementOf(namespace);
        if (move.equals(row.move())) {
            node.directory().update(row, change.apply(row), node.onLoop(_ -> end()));
        } else {
            end();
        }
    }

    private void retain(SlotSet slots, Runnable then) {
        source.writeAsLeader(
                PlacementParts.encode(
                        new KeyspaceCommand.RetainSlots(namespace, move.epoch(), slots)),
                node.onLoop(ifApplied(_ -> then.run())));
    }

    private void writeTarget(MoveStep step, Consumer<Reply> then) {
        node.write(move.target(), step, ifApplied(then));
    }

    private Consumer<Result<CommandOutcome>> ifApplied(Consumer<Reply> then) {
        return result -> {
            if (!hasEnded
                    && result instanceof Result.Applied<CommandOutcome>(CommandOutcome outcome)
                    && !(outcome.reply() instanceof Reply.Failure)) {
                then.accept(outcome.reply());
            } else {
                end();
            }
        };
    }
}
