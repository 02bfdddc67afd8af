package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.command.NamespacePlacement;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Runs one request of the admin API on a namespace that may have moved. Confined to the connector's loop.
final class AdminSession implements KeyspaceSession.Listener {
    private final RoutingSession session;
    private final CompletableFuture<Reply> result = new CompletableFuture<>();

    private AdminSession(ShardConnector connector, String namespace) {
        session = new RoutingSession(connector, namespace, 0, connector.loop, this);
    }

    static CompletableFuture<Reply> run(
            ShardConnector connector, KeyspaceCommand.OnNamespace command) {
        AdminSession admin = new AdminSession(connector, command.namespace());
        connector.loop.execute(
                () -> {
                    NamespacePlacement placement =
                            connector.directory.placementOf(command.namespace());
                    if (command instanceof Execute execute
                            && !execute.invocations().isEmpty()
                            && (placement.isSplit() || placement.wantedShards() > 1)) {
                        admin.runBySlot(execute);
                    } else {
                        admin.session.add(SessionOperation.of(command, false, admin::finish));
                    }
                });
        return admin.result;
    }

    private void finish(Reply reply) {
        session.close();
        result.complete(reply);
    }

    private void runBySlot(Execute all) {
        List<Reply> replies = new ArrayList<>();
        boolean isRead = all.invocations().stream().allMatch(each -> specOf(each).isRead());
        for (Execute part : splitBySlot(all)) {
            if (result.isDone()) {
                return;
            }
            session.add(
                    SessionOperation.of(
                            part,
                            false,
                            reply -> {
                                if (reply instanceof Reply.Failure) {
                                    finish(isRead ? reply : ClusterErrors.ofPartialWrite(reply));
                                    return;
                                }
                                replies.addAll(
                                        part.isTransaction()
                                                ? SlotRouter.itemsOf(reply)
                                                : List.of(reply));
                                if (replies.size() == all.invocations().size()) {
                                    finish(new Reply.Array(replies));
                                }
                            }));
        }
    }

    /// Joins consecutive commands on one slot in a transaction. A command without keys runs by itself.
    private static List<Execute> splitBySlot(Execute all) {
        List<Invocation> commands = all.invocations();
        List<Execute> parts = new ArrayList<>();
        for (int start = 0, end = 1; start < commands.size(); start = end++) {
            int slot = slotOf(commands.get(start));
            while (slot != HashSlots.NONE
                    && end < commands.size()
                    && slotOf(commands.get(end)) == slot) {
                end++;
            }
            parts.add(
                    all.with(
                            all.quotaBytes(),
                            slot != HashSlots.NONE,
                            commands.subList(start, end)));
        }
        return parts;
    }

    private static CommandSpec specOf(Invocation command) {
        return Objects.requireNonNull(RedisCommands.find(command.toArray()));
    }

    private static int slotOf(Invocation command) {
        List<byte[]> keys = specOf(command).keys().keysOf(command.toArray());
        return keys.isEmpty() ? HashSlots.NONE : HashSlots.of(keys.getFirst());
    }

    // It has no subscriptions, and adds all its operations at once.

    @Override
    public void onMessage(
            SubscriptionKind kind, byte @Nullable [] pattern, byte[] channel, byte[] message) {}

    @Override
    public void onMessagesLost(String reason) {}

    @Override
    public void onCapacity() {}
}
