package io.mainstay.gateway.api;

import io.mainstay.common.Result;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.Router;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Reads and changes the gateway's routes, which are replicated to all nodes. Thread-safe; no call
/// blocks.
///
/// A change is validated as a whole before it is proposed to the raft log. Its future completes
/// when the change is durable and this node routes requests by it. Futures complete on a gateway
/// thread, so hand any work over to your own thread.
public interface Gateway {

    /// The author and description of a route change.
    ///
    /// @param author the user name; empty if the request was not authenticated
    /// @param description a short summary of the change
    /// @param digest the digest of the source file; empty if there is no file
    record ChangeInfo(String author, String description, String digest) {}

    /// Returns the router that currently serves requests.
    Router router();

    /// Returns all retained versions, oldest first. The last one is current; the list is never
    /// empty.
    List<PlanVersion> versions();

    /// Replaces all routes, default filters and settings.
    ///
    /// @param expectedRevision rejects the change unless this is still the current revision; -1
    ///     skips the check
    CompletableFuture<Result<RouteChange>> replace(
            RoutePlan plan, long expectedRevision, ChangeInfo change);

    /// Adds a route, or replaces the route with the same id.
    CompletableFuture<Result<RouteChange>> put(RouteDefinition route, ChangeInfo change);

    CompletableFuture<Result<RouteChange>> remove(String id, ChangeInfo change);

    /// Rolls back to an earlier version.
    CompletableFuture<Result<RouteChange>> restore(long revision, ChangeInfo change);

    /// Removes the routes of a namespace from the earlier versions. Does nothing below format level 7.
    CompletableFuture<Result<Result.Empty>> forgetNamespace(String namespace);

    /// Calls `listener` each time new routes have taken effect.
    void onChange(Runnable listener);
}
