package io.mainstay.kernel.rpc;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Fetches a response that is too large for one call from several nodes, page by page. The nodes
/// are read concurrently.
///
/// @param first the request for the first page
/// @param next takes a node's pages so far, and returns the request for its next one, or `null`
public record PagedGather<Q, A>(
        PeerRpc rpc, RpcMethod<Q, A> method, Q first, Function<List<A>, @Nullable Q> next) {

    /// The pages of one node.
    ///
    /// @param isComplete false if the node did not respond to the last request
    public record NodePages<A>(int node, List<A> pages, boolean isComplete) {}

    /// Completes with an element for every node, in the order of their ids, on any thread.
    public CompletableFuture<List<NodePages<A>>> from(Collection<Integer> nodes) {
        List<CompletableFuture<NodePages<A>>> all =
                nodes.stream().sorted().map(this::from).toList();
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
    }

    public CompletableFuture<NodePages<A>> from(int node) {
        return fetch(node, first, new ArrayList<>());
    }

    /// Loops while responses arrive at once, as those of this node do, so that the stack stays shallow.
    private CompletableFuture<NodePages<A>> fetch(int node, Q firstRequest, List<A> pages) {
        for (Q request = firstRequest; request != null; request = next.apply(pages)) {
            CompletableFuture<Boolean> responded = new CompletableFuture<>();
            rpc.call(
                    node,
                    method,
                    request,
                    page -> {
                        page.ifPresent(pages::add);
                        responded.complete(page.isPresent());
                    });
            if (!responded.getNow(false)) {
                return responded.thenCompose(isPresent -> resume(node, isPresent, pages));
            }
        }
        return CompletableFuture.completedFuture(new NodePages<>(node, pages, true));
    }

    private CompletableFuture<NodePages<A>> resume(int node, boolean responded, List<A> pages) {
        Q request = responded ? next.apply(pages) : null;
        return request == null
                ? CompletableFuture.completedFuture(new NodePages<>(node, pages, responded))
                : fetch(node, request, pages);
    }
}
