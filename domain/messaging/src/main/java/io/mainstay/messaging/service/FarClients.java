package io.mainstay.messaging.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.Clients;
import io.mainstay.messaging.api.Clients.ChannelInfo;
import io.mainstay.messaging.api.Clients.ClientConnection;
import io.mainstay.messaging.api.Clients.ConnectionInfo;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/// Clients of other nodes: asked for when somebody looks, and closed there. Thread-safe.
final class FarClients {

    /// @param channel 0: the whole connection
    private record Close(String id, int channel, String reason) {}

    private static final RpcMethod<Close, Boolean> CLOSE =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_CLOSE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    new RpcMethod.Codec<>() {
                        @Override
                        public ByteBuffer write(Close close) {
                            return new FieldWriter(300)
                                    .text(close.id)
                                    .number(close.channel)
                                    .text(close.reason)
                                    .finish();
                        }

                        @Override
                        public Close read(ByteBuffer bytes) {
                            FieldReader in = new FieldReader(bytes);
                            return new Close(in.text(), (int) in.number(), in.text());
                        }
                    },
                    RpcMethod.ACK);

    private final PeerRpc questions;
    private final IntPredicate reached;
    private final IntFunction<String> names;

    /// @param own clients of this node, of which others may ask
    /// @param reached whether a node can be
    /// @param names of nodes
    FarClients(PeerRpc questions, Clients own, IntPredicate reached, IntFunction<String> names) {
        this.questions = questions;
        this.reached = reached;
        this.names = names;
        questions.serve(
                ClientPage.QUESTION,
                (node, behind, done) -> done.accept(ClientPage.behind(behind, own.connections())));
        questions.serve(
                CLOSE,
                (node, close, done) -> {
                    close(own, close);
                    done.accept(true);
                });
    }

    private static void close(Clients own, Close close) {
        ClientConnection connection = own.connection(close.id);
        if (connection != null && close.channel == 0) {
            connection.close(close.reason);
        } else if (connection != null) {
            connection.closeChannel(close.channel, close.reason);
        }
    }

    /// Those of all other nodes that answer, by node.
    CompletableFuture<List<ClientConnection>> all() {
        CompletableFuture<List<ClientConnection>> all =
                CompletableFuture.completedFuture(List.of());
        for (int node :
                questions.transport().others().stream().filter(reached::test).sorted().toList()) {
            CompletableFuture<List<ClientConnection>> its = new CompletableFuture<>();
            ask(node, "", new ArrayList<>(), its);
            all = all.thenCombine(its, FarClients::joined);
        }
        return all;
    }

    private static List<ClientConnection> joined(
            List<ClientConnection> some, List<ClientConnection> more) {
        List<ClientConnection> both = new ArrayList<>(some);
        both.addAll(more);
        return both;
    }

    private void ask(
            int node,
            String behind,
            List<ClientConnection> known,
            CompletableFuture<List<ClientConnection>> done) {
        questions.call(
                node,
                ClientPage.QUESTION,
                behind,
                answer -> {
                    answer.ifPresent(
                            page -> page.clients().forEach(seen -> known.add(new Far(node, seen))));
                    if (answer.isPresent() && answer.get().more()) {
                        ask(node, answer.get().clients().getLast().id(), known, done);
                    } else {
                        done.complete(known);
                    }
                });
    }

    /// A connection to another node, as it was there.
    private final class Far implements ClientConnection {
        private final int at;
        private final ClientPage.Seen seen;

        Far(int at, ClientPage.Seen seen) {
            this.at = at;
            this.seen = seen;
        }

        @Override
        public String id() {
            return seen.id();
        }

        @Override
        public String node() {
            return names.apply(at);
        }

        @Override
        public ConnectionInfo info() {
            return seen.info();
        }

        @Override
        public List<ChannelInfo> channels() {
            return seen.channels();
        }

        @Override
        public void close(String reason) {
            closeChannel(0, reason);
        }

        @Override
        public void closeChannel(int number, String reason) {
            questions.call(at, CLOSE, new Close(seen.id(), number, reason), taken -> {});
        }
    }
}
