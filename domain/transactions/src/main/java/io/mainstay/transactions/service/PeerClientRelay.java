package io.mainstay.transactions.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.rpc.RpcMethod.Codec;
import io.mainstay.transactions.api.ClientRelay;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Implements [ClientRelay] with RPCs between the nodes. Thread-safe.
record PeerClientRelay(PeerRpc rpc, BooleanSupplier isFinalized, Semaphore permits)
        implements ClientRelay {
    record Relayed(Client client, Request request) {}

    static final RpcMethod<Resource, List<Client>> FIND =
            new RpcMethod<>(
                    RpcMethod.Numbers.TRANSACTION_CLIENTS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    Codec.ofFields(PeerClientRelay::writeResource, PeerClientRelay::readResource),
                    ReplyCodecs.listOf(PeerClientRelay::writeClient, PeerClientRelay::readClient));

    /// The timeout of each request is added to the method's.
    static final RpcMethod<Relayed, Response> SEND =
            new RpcMethod<>(
                    RpcMethod.Numbers.TRANSACTION_RELAY,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    Codec.ofFields(PeerClientRelay::writeRelayed, PeerClientRelay::readRelayed),
                    Codec.ofFields(
                            (out, response) ->
                                    out.number(response.status()).text(response.problem()),
                            in -> new Response((int) in.number(), in.text())));

    /// Slow applications must leave room for the other RPCs between two nodes.
    private static final int MAX_PENDING = 512;

    PeerClientRelay(PeerRpc rpc, BooleanSupplier isFinalized) {
        this(rpc, isFinalized, new Semaphore(MAX_PENDING));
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
        if (!isFinalized.getAsBoolean() || rpc.transport().others().isEmpty()) {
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

    private static void writeResource(FieldWriter out, Resource resource) {
        out.text(resource.namespace()).text(resource.name());
    }

    private static Resource readResource(FieldReader in) {
        return new Resource(in.text(), in.text());
    }

    private static void writeClient(FieldWriter out, Client client) {
        out.text(client.application()).text(client.address());
    }

    private static Client readClient(FieldReader in) {
        return new Client(in.text(), in.text());
    }

    private static void writeRelayed(FieldWriter out, Relayed relayed) {
        Request request = relayed.request;
        writeClient(out, relayed.client);
        writeResource(out, request.resource());
        out.text(request.key())
                .number(request.attempt())
                .number(request.timeoutMs())
                .bytes(request.body());
    }

    private static Relayed readRelayed(FieldReader in) {
        return new Relayed(
                readClient(in),
                new Request(
                        readResource(in), in.text(), (int) in.number(), in.number(), in.bytes()));
    }
}
