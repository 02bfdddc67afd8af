package io.mainstay.head.nacos;

import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.nacos.transport.NacosServer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/// The Nacos server and the handlers behind it.
///
/// @param parts closed after the server, in order
record NacosHead(NacosServer server, List<AutoCloseable> parts) implements Head {
    private static final Logger LOG = LoggerFactory.getLogger(NacosHead.class);

    @Override
    public List<Endpoint> endpoints() {
        return server.endpoints();
    }

    @Override
    public void close() {
        server.close();
        closeAll(parts);
    }

    static void closeAll(List<AutoCloseable> parts) {
        while (!parts.isEmpty()) {
            try {
                parts.removeFirst().close();
            } catch (Exception failed) {
                LOG.warn("A part of the Nacos listener did not close cleanly", failed);
            }
        }
    }
}
