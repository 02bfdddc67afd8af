package io.mainstay.server.node;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.service.PlainCommands;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// A session of a node's keyspace, with a thread as its event loop. Replies are
/// [plain values][PlainCommands#valueOf].
final class KeyspaceClient implements KeyspaceSession.Listener, AutoCloseable {
    final List<String> messages = new CopyOnWriteArrayList<>();
    private final ExecutorService loop =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
    private final KeyspaceSession session;

    KeyspaceClient(NodeCore node, String namespace) {
        session = node.services().get(KeyspaceService.class).openSession(namespace, loop, this);
    }

    /// Runs a command in a new session.
    static Object call(NodeCore node, String command) {
        try (KeyspaceClient client = new KeyspaceClient(node, "default")) {
            return client.call(command);
        }
    }

    /// Pipelines commands. A space separates arguments, and a tab does not.
    CompletableFuture<List<Object>> send(String... commands) {
        CompletableFuture<List<Object>> all = new CompletableFuture<>();
        List<Object> replies = new ArrayList<>();
        Consumer<Reply> onReply =
                reply -> {
                    replies.add(PlainCommands.valueOf(reply));
                    if (replies.size() == commands.length) {
                        all.complete(replies);
                    }
                };
        loop.execute(
                () -> {
                    for (String command : commands) {
                        session.execute(PlainCommands.arguments(command.split(" ")), onReply);
                    }
                });
        return all.orTimeout(1, TimeUnit.MINUTES);
    }

    /// Returns the reply to the last command.
    Object call(String... commands) {
        return send(commands).join().getLast();
    }

    <T> T query(Function<KeyspaceSession, T> action) {
        return CompletableFuture.supplyAsync(() -> action.apply(session), loop).join();
    }

    void run(Consumer<KeyspaceSession> action) {
        CompletableFuture.runAsync(() -> action.accept(session), loop).join();
    }

    @Override
    public void onMessage(SubscriptionKind kind, byte[] pattern, byte[] channel, byte[] message) {
        messages.add(Bytes.latin1(channel) + " " + Bytes.latin1(message));
    }

    @Override
    public void onMessagesLost(String reason) {
        messages.add("lost");
    }

    @Override
    public void onCapacity() {}

    @Override
    public void close() {
        loop.execute(session::close);
        loop.close();
    }
}
