package io.mainstay.gateway.api;

import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.Router;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The routes of the gateway, equal on all nodes. Thread-safe; no call blocks.
///
/// A change is tried out as a whole before it goes to the log. It answers when it is durable and requests of this node go by it. Answers come on a thread of the
/// gateway: hand over to your own, do not work there.
public interface Gateway {

    /// Who changes the routes.
    ///
    /// @param author name of a user; empty: nobody was asked for one
    /// @param description is done, a few words
    /// @param digest of the file that it comes from; empty: of none
    record ChangeInfo(String author, String description, String digest) {}

    /// What requests go by now.
    Router router();

    /// All that are kept, the oldest first, the present one last; never empty.
    List<PlanVersion> versions();

    /// Takes the place of everything.
    ///
    /// @param expectedRevision revision that the plan was made for, refused if it is no longer the
    ///     present one; -1: whatever there is
    CompletableFuture<GatewayOutcome> replace(RoutePlan plan, long expectedRevision, ChangeInfo change);

    /// Adds a route or takes the place of the one with its id.
    CompletableFuture<GatewayOutcome> put(RouteDefinition route, ChangeInfo change);

    CompletableFuture<GatewayOutcome> remove(String id, ChangeInfo change);

    /// Makes a past version the present one again.
    CompletableFuture<GatewayOutcome> restore(long revision, ChangeInfo change);

    /// Calls `listener` after requests go by other routes.
    void onChange(Runnable listener);
}
