package io.mainstay.head.seata;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.ClientRelay;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Finds the connections that may end a branch of one namespace, on all nodes. Thread-safe.
final class ResourceManagerLocator {
    /// The cache is cleared above this size.
    private static final int MAX_CACHED_RESOURCES = 1_024;

    private record Remote(ClientRelay relay, ClientRelay.RemoteClient remote)
            implements ResourceManager {
        @Override
        public String application() {
            return remote.client().application();
        }

        @Override
        public String address() {
            return remote.client().address();
        }

        @Override
        public void sendBranchRequest(
                ClientRelay.Request request, Consumer<SeataBranchResponse> done) {
            relay.send(
                    remote,
                    request,
                    response ->
                            done.accept(
                                    new SeataBranchResponse(
                                            response.status(), response.problem())));
        }
    }

    private final SeataResourceRegistry local;
    private final ClientRelay relay;

    /// The result of the last search for each resource.
    private final Map<String, List<Remote>> cached = new ConcurrentHashMap<>();

    ResourceManagerLocator(SeataResourceRegistry local, ClientRelay relay) {
        this.local = local;
        this.relay = relay;
    }

    /// Asks the other nodes, unless this is the first attempt and the connection that registered the
    /// branch is known.
    ///
    /// @param done receives the candidates in the order of [SeataResourceRegistry#rank]
    void find(BranchCall call, SeataBranchTarget target, Consumer<List<ResourceManager>> done) {
        List<ResourceManager> known =
                withLocal(target, cached.getOrDefault(target.resource(), List.of()));
        if (call.attempt() == 1
                && known.stream().anyMatch(each -> each.address().equals(target.client()))) {
            done.accept(local.rank(target, known));
            return;
        }
        relay.find(
                new ClientRelay.Resource(call.namespace(), target.resource()),
                clients -> {
                    List<Remote> found =
                            clients.stream().map(each -> new Remote(relay, each)).toList();
                    if (cached.size() > MAX_CACHED_RESOURCES) {
                        cached.clear();
                    }
                    cached.put(target.resource(), found);
                    done.accept(local.rank(target, withLocal(target, found)));
                });
    }

    private List<ResourceManager> withLocal(SeataBranchTarget target, List<Remote> remote) {
        List<ResourceManager> all = new ArrayList<>(local.connections(target.resource()));
        all.addAll(remote);
        return all;
    }
}
