package io.mainstay.head.dtm;

import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.web.WebServer;

import java.util.List;

/// The running listener for dtm's HTTP API under `/api/dtmsvr`.
record DtmHead(WebServer server, Endpoint endpoint) implements Head {

    @Override
    public List<Endpoint> endpoints() {
        return List.of(endpoint);
    }

    @Override
    public void close() {
        server.close();
    }
}
