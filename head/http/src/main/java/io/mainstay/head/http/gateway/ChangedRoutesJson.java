package io.mainstay.head.http.gateway;

import io.mainstay.gateway.api.RouteChange;

import java.util.List;

/// A change of the gateway routes.
record ChangedRoutesJson(
        long revision,
        int routes,
        List<String> added,
        List<String> changed,
        List<String> removed,
        List<String> notes) {

    static ChangedRoutesJson of(RouteChange done, List<String> notes) {

        return new ChangedRoutesJson(
                done.version().revision(),
                done.version().plan().routes().size(),
                done.added(),
                done.changed(),
                done.removed(),
                notes);
    }
}
