package io.mainstay.registry.balance;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

/// The streaming clients of a node that can take more of them.
///
/// @param nodeId the value of `node.id`
/// @param address the `host:port` of its streaming listener
public record ClientLoad(String nodeId, String address, int clients) {
    void write(FieldWriter out) {
        out.text(nodeId).text(address).number(clients);
    }

    static ClientLoad read(FieldReader in) {
        return new ClientLoad(in.text(), in.text(), (int) in.number());
    }
}
