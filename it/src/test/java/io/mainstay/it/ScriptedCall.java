package io.mainstay.it;

import io.mainstay.testkit.TestHttp;

import java.io.IOException;

/// One Eureka call of a differential test script.
///
/// @param kind the name used in the list of deviations, such as `renew`
/// @param path relative to the Eureka base URL, without a leading slash
/// @param json the body; empty for none
/// @param accept the `Accept` header
/// @param replication whether the call comes from a peer rather than from an application
record ScriptedCall(
        String kind, String method, String path, String json, String accept, boolean replication) {

    TestHttp.Response send(String eurekaUrl) throws IOException, InterruptedException {
        return replication
                ? TestHttp.call(
                        method,
                        eurekaUrl + path,
                        json,
                        accept,
                        "x-netflix-discovery-replication",
                        "true")
                : TestHttp.call(method, eurekaUrl + path, json, accept);
    }

    @Override
    public String toString() {
        return (replication ? "copy of " : "")
                + kind
                + ": "
                + method
                + " "
                + path
                + (json.isEmpty() ? "" : " " + json.strip());
    }
}
