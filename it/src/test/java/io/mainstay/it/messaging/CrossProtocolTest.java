package io.mainstay.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.messaging.ProtocolClient.Content;
import io.mainstay.it.messaging.ProtocolClient.Protocol;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

@Timeout(120)
class CrossProtocolTest {
    @Test
    void everyProtocolReceivesTheFieldsThatEveryProtocolPublished(@TempDir Path home)
            throws Exception {
        try (var node = EmbeddedNode.start(home)) {
            ProtocolClient.subscribeAll(node);
            List<Content> sent = new ArrayList<>();
            for (Protocol protocol : Protocol.values()) {
                try (ProtocolClient client = protocol.connect(node, false)) {
                    for (String text : List.of("Grüße, 世界", "")) {
                        sent.add(new Content(text, "from-" + protocol, "Zürich"));
                        client.publish(sent.getLast());
                    }
                }
            }
            Map<Protocol, List<Content>> received = new TreeMap<>();
            for (Protocol protocol : Protocol.values()) {
                try (ProtocolClient client = protocol.connect(node, true)) {
                    List<Content> contents = new ArrayList<>();
                    while (contents.size() < sent.size()) {
                        client.receive((content, _) -> contents.add(content));
                    }
                    received.put(protocol, contents);
                }
            }
            assertThat(received)
                    .allSatisfy(
                            (_, contents) -> assertThat(contents).containsExactlyElementsOf(sent));
        }
    }
}
