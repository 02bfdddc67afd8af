package io.mainstay.transactions.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.transactions.api.ClientRelay;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/// Implements [ClientRelay] with RPCs between the nodes. Thread-safe.
record PeerClientRelay(PeerRpc rpc, Semaphore permits) implements ClientRelay {
    @Encoded
    record Relayed(Client client, Request request) {}

    static final RpcMethod<Resource, List<Client>> FIND =
            new RpcMethod<>(
                    RpcMethod.Numbers.TRANSACTION_CLIENTS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(Resource.class),
                    FieldCodec.of(Client.class).list());

    /// The timeout of each request is added to the method's.
    static final RpcMethod<Relayed, Response> SEND =
            new RpcMethod<>(
                    RpcMethod.Numbers.TRANSACTION_RELAY,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(Relayed.class),
                    FieldCodec.of(Response.class));

    /// Slow applications must leave room for the other RPCs between two nodes.
    private static final int MAX_PENDING = 512;

    PeerClientRelay(PeerRpc rpc) {
        this(rpc, new Semaphore(MAX_PENDING));
    }

    @Override
    public void serve(Connections connections) {
        rpc.serve(FIND, (_, resource, done) -> done.accept(connections.find(resource)));
        rpc.serve(
                SEND,
                (_, relayed, done) -> connections.send(relayed.client, relayed.request, done));
    }

    @Override
    public void find(Resource resource, Consumer<List<RemoteClient>> done) {
        if (rpc.transport().others().isEmpty()) {
            done.accept(List.of());
            return;
        }
        rpc.callAll(
                FIND,
                resource,
                responses -> {
                    List<RemoteClient> found = new ArrayList<>();
                    for (var node : responses.byNode().entrySet()) {
                        if (node.getKey() != rpc.transport().self()) {
                            node.getValue()
                                    .forEach(
                                            each ->
                                                    found.add(
                                                            new RemoteClient(node.getKey(), each)));
                        }
                    }
                    done.accept(found);
                });
    }

    @Override
    public void send(RemoteClient client, Request request, Consumer<Response> done) {
        if (!permits.tryAcquire()) {
            done.accept(
                    new Response(
                            0,
                            "%d branch calls through other nodes are already pending"
                                    .formatted(MAX_PENDING)));
            return;
        }
        rpc.call(
                client.node(),
                SEND.withTimeout(SEND.timeoutMs() + request.timeoutMs()),
                new Relayed(client.client(), request),
                response -> {
                    permits.release();
                    done.accept(response.orElseGet(() -> noResponse(client.node())));
                });
    }

    private Response noResponse(int node) {
        return new Response(
                0,
                "no response from %s, to which the application is connected"
                        .formatted(rpc.transport().displayName(node)));
    }
}
