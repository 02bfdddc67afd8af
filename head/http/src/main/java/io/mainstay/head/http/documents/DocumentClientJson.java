package io.mainstay.head.http.documents;

import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.ListenerReport;

import java.util.Map;

/// A client that listens to a document, and the version that it has.
record DocumentClientJson(
        String address,
        String application,
        String protocol,
        String node,
        Map<String, String> labels,
        long revision,
        boolean current,
        String gray) {

    static DocumentClientJson of(ListenerReport.Entry entry) {
        DocumentClient client = entry.client();
        return new DocumentClientJson(
                client.address(),
                client.application(),
                client.protocol(),
                entry.node(),
                client.labels(),
                entry.revision(),
                entry.isCurrent(),
                entry.gray());
    }
}
