package io.mainstay.head.http.gateway;

import io.mainstay.gateway.api.PlanVersion;

/// A version of the gateway routes.
///
/// @param by the user who made the change
/// @param what a description of the change
record RouteVersionJson(long revision, long atMs, String by, String what, int routes) {

    static RouteVersionJson of(PlanVersion version) {

        return new RouteVersionJson(
                version.revision(),
                version.atMs(),
                version.author(),
                version.description(),
                version.plan().routes().size());
    }
}
