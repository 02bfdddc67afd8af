package io.mainstay.it.system.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.consul.ConsulClient;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

/// Requires that a blocking query with a lost index returns the changes since the restore at once.
final class ConsulWitness implements RestoreWitness.Clients {
    private static final String QUERY = "catalog/service/shop?wait=10m&index=";

    private long index;

    private static void register(TestNode node, int port) throws Exception {
        String url =
                "http://%s:%d/v1/catalog/register".formatted(node.address(), node.port("consul"));
        String body =
                "{'Node':'host','Address':'127.0.0.1','Service':{'Service':'shop','Port':%d}}"
                        .formatted(port)
                        .replace('\'', '"');
        assertThat(TestHttp.call("PUT", url, body).status()).isEqualTo(200);
    }

    private void awaitPort(TestNode node, int port) {
        ConsulClient.Reply reply = new ConsulClient(node).get(QUERY + index);
        assertThat(reply.each("/ServicePort")).containsExactly("" + port);
        index = reply.index();
    }

    @Override
    public void beforeBackup(TestNode node) throws Exception {
        register(node, 1);
    }

    @Override
    public void afterBackup(TestNode node) throws Exception {
        for (int port = 2; port <= 50; port++) {
            register(node, port);
        }
        index = 0;
        awaitPort(node, 50);
    }

    @Override
    public void afterRestore(TestNode node) throws Exception {
        register(node, 8080);
        awaitPort(node, 8080);
        afterBackup(node);
    }

    @Override
    public void close() {}
}
